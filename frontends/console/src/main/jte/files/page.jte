<%-- The banner and frame around a stored HTML file. StoredPage fills in srcdoc, which must remain the
     last attribute. This page may not load anything, so it has its own styles. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.StoredPage view
!{var name = request.formats().name(view.name());}
<!doctype html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <title>${name} · User’s file · Millrace</title>
  <link rel="icon" href="data:,">
  <style>
    body { display: grid; grid-template: auto minmax(0, 1fr) / minmax(0, 1fr); height: 100dvh; margin: 0; background: #0c2f36; color: #eef8f8; font: 0.875rem / 1.4 system-ui, sans-serif; }
    header { display: flex; flex-wrap: wrap; gap: 0.25rem 1rem; align-items: center; justify-content: space-between; padding: 0.5rem 1rem; }
    header div { flex: 1 1 20rem; min-width: 0; }
    h1 { margin: 0; overflow: hidden; font-size: 1rem; text-overflow: ellipsis; white-space: nowrap; }
    p { margin: 0; color: #a9cbce; font-size: 0.8125rem; overflow-wrap: anywhere; }
    nav { display: flex; gap: 1rem; }
    a { padding-block: 0.375rem; color: #5fd0d6; }
    main { padding: 0 0.375rem 0.375rem; }
    iframe { display: block; width: 100%; height: 100%; border: 0; border-radius: 6px; background: white; }
  </style>
</head>
<body>
<header>
  <div>
    <h1>${name}</h1>
    <p>This is a user’s file, not a part of Millrace. Never enter a password in it. ${view.source()}.</p>
  </div>
  <nav aria-label="File">
    @for(var link : view.links())
      <a href="${link.url()}">${link.label()}</a>
    @endfor
  </nav>
</header>
<%-- The frame inherits this page's base URL. Replacing it hides a share link's token from the file,
     and makes the file's links to its own sections work. The banner's links are resolved first. --%>
<script>
  for (const link of document.links) link.setAttribute("href", link.href);
  document.head.append(Object.assign(document.createElement("base"), { href: "about:srcdoc" }));
</script>
<main><iframe title="Contents of the file" sandbox="allow-scripts" referrerpolicy="no-referrer" srcdoc=""></iframe></main>
</body>
</html>

<%-- The outermost part of every page. Pages for people without a session use it directly. --%>
@import dev.millrace.console.frame.Assets
@param String title
@param gg.jte.Content content
<!doctype html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <meta name="htmx-config" content='{"allowEval":false,"allowScriptTags":false,"includeIndicatorStyles":false,"attributesToSettle":[],"defaultSettleDelay":0,"historyCacheSize":0,"scrollIntoViewOnBoost":false}'>
  <meta name="hidden-characters" content="${dev.millrace.console.frame.VisibleText.PATTERN}">
  <title>${title} · Millrace</title>
  <link rel="icon" href="${Assets.url("icons.svg")}">
  <link rel="stylesheet" href="${Assets.url("console.css")}">
  <script defer src="${Assets.url("htmx.js")}"></script>
  <script type="module" src="${Assets.url("console.js")}"></script>
</head>
<body>
${content}
</body>
</html>

@import dev.millrace.console.overview.AttentionPanel
@param dev.millrace.console.frame.ConsoleRequest request
@param AttentionPanel view
!{var formats = request.formats();}
!{var items = view.shown();}
!{var analyses = view.items().filter(it -> it.hasAnalyses() || it.recordings() > 0).isPresent();}
<section class="${view.items().isPresent() && items.isEmpty() && !analyses ? "sr-only" : "stack attention"}" id="attention" aria-labelledby="attention-title">
  <span hidden hx-get="/attention" hx-trigger="every 60s" hx-target="#attention" hx-swap="outerHTML"></span>
  @if(view.items().isEmpty())
    <h2 id="attention-title">Couldn’t load the items that need attention. Retrying…</h2>
  @elseif(items.isEmpty())
    <h2 id="attention-title">No new items to review</h2>
  @else
    <h2 id="attention-title">${view.summary(formats)}</h2>
    <form method="post" action="/attention/seen" data-toasts>
      <ul class="card">
        @for(var item : items)
          !{var name = formats.name(view.name(item));}
          <li>
            <p>@template.analyses.badge(AttentionPanel.badge(item))</p>
            <div class="job-text">
              <a id="open-${item.id().replace('.', '-')}" href="${AttentionPanel.url(item)}"><span class="muted">${formats.name(AttentionPanel.folder(item))}</span><b>${name}</b></a>
              <p>${formats.text(view.text(item, formats))}</p>
            </div>
            <p class="muted small">${item.timeMillis().map(formats::time).orElse("")}</p>
            <button class="button" id="seen-${item.id().replace('.', '-')}" name="item" value="${item.id()}" aria-label="Mark as seen: ${name}">@template.frame.icon("check")Mark as seen</button>
          </li>
        @endfor
      </ul>
    </form>
    @if(items.size() > 1)
      <form class="row" method="post" action="/attention/seen" data-toasts>
        @for(var item : view.markable())
          <input type="hidden" name="item" value="${item.id()}">
        @endfor
        <button class="button push" id="all-seen">Mark all as seen</button>
      </form>
    @endif
    @if(view.hasMore())
      <p class="small">Showing the first ${items.size()}. Mark them as seen to show more. <a href="/analyses">Analyses</a> lists all recordings.</p>
    @endif
  @endif
  @if(analyses)
    <p class="fine-print"><b>This is not an alarm system.</b> A recording is listed only after it has been uploaded and analysed.@if(!items.isEmpty()) If you have write access to its folder, marking it as seen removes it from everyone’s list.@endif</p>
  @endif
</section>

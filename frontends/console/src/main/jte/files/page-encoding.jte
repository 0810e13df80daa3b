<%-- Replaces the frame of page.jte if the file has an invalid byte. The base URL has been changed by
     now, so a script builds the links. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.files.Preview.Undecoded view
<style>
  iframe { display: none; }
  #encoding { padding: 1rem 0.625rem; font-size: 1rem; line-height: 2; }
</style>
<div id="encoding">
  This file can’t be shown, because ${view.cause()}.@if(!view.choices().isEmpty()) Which encoding is it in?@endif
  <ul>
    @for(var choice : view.choices())
      <li><a>${choice.value()}</a> ${choice.meaning()}</li>
    @endfor
  </ul>
</div>
<script>
  for (const link of document.querySelectorAll("#encoding a")) {
    const url = new URL(location.href);
    url.searchParams.set("encoding", link.textContent);
    link.href = url.href;
  }
</script>

<%-- A program's output in a scrollable box. live.js keeps a box with data-follow at its end. --%>
@param String text
@param String id
@param String label
<pre class="job-log log" id="${id}" tabindex="0" role="group" aria-label="${label}" data-follow>@for(var span : dev.millrace.console.jobs.TerminalText.of(text))<span class="${span.classes()}">${span.text()}</span>@endfor</pre>

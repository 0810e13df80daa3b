<%-- A command in a code block, with a button that copies it. --%>
@param String label
@param String id
@param String text
<div class="field">
  <div class="row"><h3 id="${id}-title">${label}</h3><button class="button button--quiet push" type="button" data-copy="${id}" aria-describedby="${id}-title">Copy</button></div>
  <pre class="job-log snippet job-code" tabindex="0" role="group" aria-labelledby="${id}-title"><code id="${id}">${text}</code></pre>
</div>

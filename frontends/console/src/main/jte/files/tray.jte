<%-- The uploads, which uploads.js fills in. They lie outside the page, so that they go on when it changes. --%>
<details class="tray" id="tray" open hidden>
  <summary>@template.frame.icon("upload")<span><b></b> <span class="tray__left"></span></span><progress aria-label="All uploads" max="1" value="0"></progress>@template.frame.icon("down")</summary>
  <ul></ul>
  <div class="row tray__foot">
    <button class="button button--quiet" type="button" data-upload="pause">Pause</button>
    <button class="button button--quiet" type="button" data-upload="stop">Stop</button>
  </div>
</details>
<p class="sr-only" id="tray-status" role="status"></p>
<template id="tray-active"><li><span></span><span class="muted"></span><progress aria-label="This upload" max="1" value="0"></progress></li></template>
<template id="tray-existing">
  <li class="is-asking" data-kind="existing">
    <span></span><span class="is-warn"></span>
    <div class="row">
      <label class="check"><input type="checkbox">Apply to all</label>
      <button class="button" type="button" data-upload="add">Add as new version</button>
      <button class="button" type="button" data-upload="both">Keep both</button>
      <button class="button button--quiet" type="button" data-upload="skip">Skip</button>
    </div>
  </li>
</template>
<template id="tray-replacing">
  <li class="is-asking" data-kind="replacing">
    <span></span><span class="is-warn"></span>
    <div class="row">
      <label class="check"><input type="checkbox">Apply to all</label>
      <button class="button button--danger" type="button" data-upload="replace">Replace permanently</button>
      <button class="button" type="button" data-upload="both">Keep both</button>
      <button class="button button--quiet" type="button" data-upload="skip">Skip</button>
    </div>
  </li>
</template>
<template id="tray-failed">
  <li class="is-asking" data-kind="failed">
    <span></span><span class="is-warn"></span>
    <button class="button" type="button" data-upload="retry">Try again</button>
  </li>
</template>

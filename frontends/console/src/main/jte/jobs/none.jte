<div class="card empty">
  <h3>No jobs yet</h3>
  <p>A job runs a program on your files. Select some files, and choose Run.</p>
  <a class="button" href="/files">Browse files</a>
</div>

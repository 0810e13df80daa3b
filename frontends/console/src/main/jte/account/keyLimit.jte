@template.frame.field(label = "Restrict to bucket or folder", name = "only", required = false, hint = "For example “lab/scans”.")
<div class="field">
  <label for="key-rights">Permissions</label>
  <select class="input" id="key-rights" name="rights"><option value="">Same as my account</option><option value="read">Read only</option><option value="write">Write only</option><option value="read,write">Read and write</option></select>
</div>

<%-- The fields that only a shell command has. --%>
<label class="check"><input type="checkbox" name="as-file">Run once for each file, with {} as its path</label>
<div class="field">
  <label for="with">Additional files</label>
  <textarea class="input" id="with" name="with" rows="2" autocapitalize="none" spellcheck="false" aria-describedby="with-hint"></textarea>
  <p class="field__hint" id="with-hint">Enter one bucket/name or bucket/folder/ per line. The command can read them at /with/bucket/name.</p>
</div>
@template.frame.field(label = "Reduce command", name = "reduce", required = false, hint = "Combines the results. It reads the output of all tasks, in order.")
<label class="check"><input type="checkbox" name="by-key">Reduce by key on all machines (lines are sorted and grouped by the text before the first tab)</label>
@template.frame.field(label = "Key separator", name = "key-separator", required = false, hint = "The character that ends the key if it is not a tab, such as a space or a comma.")
<div class="field">
  <label for="split">Split input</label>
  <select class="input" id="split" name="split" autocomplete="off">
    <option value="auto">Automatically</option>
    <option value="lines">By line</option>
    <option value="csv">By CSV row</option>
    <option value="fasta">By FASTA sequence</option>
    <option value="fastq">By FASTQ read</option>
    <option value="record-start">By record, with a start marker</option>
    <option value="record-end">By record, with an end marker</option>
    <option value="record-lines">By record, with a fixed line count</option>
    <option value="bytes">At any byte</option>
    <option value="whole">Don’t split files</option>
  </select>
</div>
@template.frame.field(label = "Record marker or line count", name = "record", required = false, hint = "A marker is the text at the start of a record’s first or last line.")
@template.frame.field(label = "Header lines", name = "header", required = false, hint = "This many lines from the top of the file are repeated for every task.")
<label class="check"><input type="checkbox" name="keep-header">Keep only the first header in the output</label>
<label class="check"><input type="checkbox" name="files">Collect files from the output folder</label>
<div class="field">
  <label for="environment">Environment variables</label>
  <textarea class="input" id="environment" name="environment" rows="2" autocapitalize="none" spellcheck="false" aria-describedby="environment-hint"></textarea>
  <p class="field__hint" id="environment-hint">Enter one NAME=VALUE per line. The values are visible in the job’s details.</p>
</div>
@template.frame.field(label = "Success exit codes", name = "ok-status", required = false, hint = "For example 0,1 for grep, which exits with 1 when it finds nothing.")

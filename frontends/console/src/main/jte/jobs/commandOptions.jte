<%-- The fields that only a shell command has. --%>
<label class="check"><input type="checkbox" name="as-file">Run once for each file, with {} as its path</label>
<div class="field">
  <label for="with">Other files that it can read</label>
  <textarea class="input" id="with" name="with" rows="2" autocapitalize="none" spellcheck="false" aria-describedby="with-hint"></textarea>
  <p class="field__hint" id="with-hint">One bucket/name or bucket/folder/ in each line. The command finds them at /with/bucket/name.</p>
</div>
@template.frame.field(label = "Command that combines the outputs", name = "reduce", required = false, hint = "It reads the output of all parts, in order.")
<label class="check"><input type="checkbox" name="by-key">Combine by key, on all machines: lines are sorted and grouped by their text before the first tab</label>
@template.frame.field(label = "Key separator", name = "key-separator", required = false, hint = "The character that ends the key if it is not a tab, such as a space or a comma.")
<div class="field">
  <label for="split">Cut the input</label>
  <select class="input" id="split" name="split" autocomplete="off">
    <option value="auto">Look at each file and decide</option>
    <option value="lines">Between lines</option>
    <option value="csv">Between the rows of CSV</option>
    <option value="fasta">Between the sequences of FASTA</option>
    <option value="fastq">Between the reads of FASTQ</option>
    <option value="record-start">Between records that begin with a text</option>
    <option value="record-end">Between records whose last line begins with a text</option>
    <option value="record-lines">Between records of a number of lines</option>
    <option value="bytes">Anywhere</option>
    <option value="whole">Don’t cut files into parts</option>
  </select>
</div>
@template.frame.field(label = "Text or number of lines of a record", name = "record", required = false)
@template.frame.field(label = "Lines of the header", name = "header", required = false, hint = "Each part begins with this many lines from the top of its file.")
<label class="check"><input type="checkbox" name="keep-header">Each run prints a header: keep only one</label>
<label class="check"><input type="checkbox" name="files">The result is the files in its output folder</label>
<div class="field">
  <label for="environment">Variables</label>
  <textarea class="input" id="environment" name="environment" rows="2" autocapitalize="none" spellcheck="false" aria-describedby="environment-hint"></textarea>
  <p class="field__hint" id="environment-hint">NAME=VALUE, one in each line. They are shown with the job.</p>
</div>
@template.frame.field(label = "Exit statuses that mean success", name = "ok-status", required = false, hint = "For example 0,1 for grep, which ends with 1 when it finds nothing.")

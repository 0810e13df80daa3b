@param dev.millrace.console.jobs.FieldValues fields
!{var split = fields.value("split");}
<div class="field">
  <label for="split">Split input</label>
  <select class="input" id="split" name="split" autocomplete="off" aria-describedby="split-hint">
    <option value="auto">Automatically</option>
    <option value="lines" selected="${split.equals("lines")}">By line</option>
    <option value="csv" selected="${split.equals("csv")}">By CSV row</option>
    <option value="fasta" selected="${split.equals("fasta")}">By FASTA sequence</option>
    <option value="fastq" selected="${split.equals("fastq")}">By FASTQ read</option>
    <option value="record-start" selected="${split.equals("record-start")}">By record, with a start marker</option>
    <option value="record-end" selected="${split.equals("record-end")}">By record, with an end marker</option>
    <option value="record-lines" selected="${split.equals("record-lines")}">By record, with a fixed line count</option>
    <option value="bytes" selected="${split.equals("bytes")}">At any byte</option>
    <option value="whole" selected="${split.equals("whole")}">Don’t split files</option>
  </select>
  <p class="field__hint" id="split-hint">The command runs once for each piece of the input, and its outputs are joined in order.</p>
</div>
@template.jobs.text(fields, "Record marker or line count", "record", "A marker is the text at the start of a record’s first or last line.")
@template.jobs.text(fields, "Header lines", "header", "This many lines from the top of the file are repeated for every task.")
@template.jobs.text(fields, "Header prefix", "header-prefix", "Leading lines that start with this text, such as #, are repeated for every task, and appear once in the result.")
@template.jobs.check(fields, "Keep only the first header in the output", "keep-header")

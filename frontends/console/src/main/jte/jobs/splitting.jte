@param dev.millrace.console.jobs.FieldValues fields
!{var split = fields.value("split");}
<div class="field">
  <label for="split">Split input</label>
  <select class="input" id="split" name="split" autocomplete="off" aria-describedby="split-hint">
    <option value="exact">Only where the result stays the same</option>
    <option value="none" selected="${split.equals("none")}">Don’t split: run once for all files</option>
    <option value="whole" selected="${split.equals("whole")}">Once for each file</option>
    <option value="auto" selected="${split.equals("auto")}">Automatically, by file format</option>
    <option value="lines" selected="${split.equals("lines")}">By line</option>
    <option value="csv" selected="${split.equals("csv")}">By CSV row</option>
    <option value="fasta" selected="${split.equals("fasta")}">By FASTA sequence</option>
    <option value="fastq" selected="${split.equals("fastq")}">By FASTQ read</option>
    <option value="record-start" selected="${split.equals("record-start")}">By record, with a start marker</option>
    <option value="record-end" selected="${split.equals("record-end")}">By record, with an end marker</option>
    <option value="record-lines" selected="${split.equals("record-lines")}">By record, with a fixed line count</option>
    <option value="bytes" selected="${split.equals("bytes")}">At any byte</option>
  </select>
  <p class="field__hint" id="split-hint">By default, the result is the same as in a shell, and pipelines of standard tools still run in parallel. If you choose a way to split, the command runs once for each piece, and the outputs are joined in order, so a count or a mean gives one number per piece.</p>
</div>
@template.jobs.text(fields, "Record marker or line count", "record", "A marker is the text at the start of a record’s first or last line.")
@template.jobs.text(fields, "Header lines", "header", "This many lines from the top of the file are repeated for every task.")
@template.jobs.text(fields, "Header prefix", "header-prefix", "Leading lines that start with this text, such as #, are repeated for every task, and appear once in the result.")
@template.jobs.check(fields, "Keep only the first header in the output", "keep-header")

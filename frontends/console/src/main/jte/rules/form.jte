@import dev.millrace.console.frame.Breadcrumb
@import dev.millrace.console.jobs.RulePages
@param dev.millrace.console.frame.ConsoleRequest request
@param dev.millrace.console.jobs.RuleForm view
!{var name = view.present().map(it -> it.name()).orElse(null);}
!{var fields = view.fields();}
!{var rules = new Breadcrumb("Rules", "/rules");}
@template.frame.layout(request = request, title = name == null ? "New rule" : "Edit rule", above = name == null ? java.util.List.of(rules) : java.util.List.of(rules, new Breadcrumb(name, RulePages.url(name))), content = @`
<div class="page__body">
  @if(name == null)
    <p class="status-line">Run a program on every new file. <span>Existing files are processed too.</span></p>
  @else
    <p class="status-line">Change what the rule does. <span>If you change its program, the results are computed again.</span></p>
  @endif
  <form class="card card--padded stack job-form" method="post" action="${view.action()}">
    <input type="hidden" name="revision" value="${view.revision()}">
    @if(view.fromCombinedJob())
      <div class="notice notice--warn"><span class="notice__mark">@template.frame.icon("warning")</span><p class="notice__text">The job combined its files into one result. A rule creates one result for each file instead, and doesn’t split the files.</p></div>
    @endif
    @template.frame.field(label = "Input folder", name = "input", value = fields.value("input"), hint = "Enter bucket/folder/ or a pattern.")
    @template.frame.field(label = "Output folder", name = "output", value = fields.value("output"), hint = "Enter bucket/folder/. It must be outside the input folder.")
    @template.jobs.group(title = "Filters and timing", open = fields.isSet("include", "exclude", "quiet", "each-version", "prune"), content = @`
      @template.jobs.area(fields = fields, label = "File name filter", name = "include", rows = 1, hint = "Process only matching files. Enter one pattern per line, such as *.csv.")
      @template.jobs.area(fields = fields, label = "Excluded files", name = "exclude", rows = 1, hint = "Skip matching files. Enter one pattern per line.")
      @template.frame.field(label = "Quiet period in seconds", name = "quiet", type = "number", value = fields.value("quiet"), required = false, hint = "Wait until a file has been unchanged for this long. Use this for files that are still being written.")
      @template.jobs.check(fields, "Keep a result for each version (for devices that reuse one file name)", "each-version")
      @template.jobs.check(fields, "Delete a result when its input file is deleted", "prune")
    `)
    @template.jobs.programs(choices = view.choices(), selected = view.choice(), url = view.optionsUrl(), analyses = true)
    @template.rules.options(request = request, view = view)
    @if(name == null)
      @template.frame.field(label = "Rule name", name = "name", value = fields.value("name"))
    @endif
    <div class="row"><button class="button button--primary" type="submit">@template.frame.icon("run")${name == null ? "Create rule" : "Save rule"}</button></div>
  </form>
</div>
`)

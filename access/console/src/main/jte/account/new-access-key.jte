@param dev.millrace.console.frame.Visit visit
@param String view
@template.frame.dialog(title = "New access key", action = "/account/access-keys", submit = "Make the key", content = @`
  @template.frame.field(label = "Name", name = "label", hint = "What will use it, for example “restic on my laptop”.")
`)

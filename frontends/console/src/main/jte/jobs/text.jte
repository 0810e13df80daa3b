@param dev.millrace.console.jobs.FieldValues fields
@param String label
@param String name
@param String hint
@template.frame.field(label = label, name = name, value = fields.value(name), required = false, hint = hint)

@param String label
@template.frame.field(label = label, name = "new-password", type = "password", autocomplete = "new-password", hint = "At least 8 characters. A phrase of several words is easy to remember.")
@template.frame.field(label = "Confirm " + label.toLowerCase(java.util.Locale.ROOT), name = "repeated", type = "password", autocomplete = "new-password")

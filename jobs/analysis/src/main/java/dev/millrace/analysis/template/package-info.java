/// Templates, which specify how a recording is read, checked and analysed. Start with `Template`
/// and `Column`.
///
/// A template is either `BuiltIn` or parsed from JSON by `TemplateJson`, and the user's answers to
/// questions are applied to it as changed settings. During an analysis, `NameWords` and `Units`
/// match a file's column names and units to the template's columns. Anything that a template omits
/// is detected from the file or has a default.
@NullMarked
package dev.millrace.analysis.template;

import org.jspecify.annotations.NullMarked;

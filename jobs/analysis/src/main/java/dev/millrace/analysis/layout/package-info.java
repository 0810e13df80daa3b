/// Decides what each column of a table means, from its name, its unit and its values. Start with
/// `Layout.detect`.
///
/// Detection reads the `Title` and a `Sample` of rows, and `ColumnRoles` and `TimeColumns` pick out
/// the time, person and channel columns. A `TableScanner` profiles the remaining columns. `Timing`
/// then determines the clock, `BeatSourceColumns` finds ECG leads and RR intervals, and
/// `VitalSignResolver` maps the other columns to vital signs. The result is a list of `Fields`.
/// Assumptions become warnings, and real ambiguities become questions, which `TemplateProposal`
/// presents together with a template.
@NullMarked
package dev.millrace.analysis.layout;

import org.jspecify.annotations.NullMarked;

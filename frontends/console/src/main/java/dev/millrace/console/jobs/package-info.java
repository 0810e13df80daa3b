/// The pages that start jobs and rules, show their progress, and deliver their results.
///
/// Start with [JobForm]. On submission it reads the program from a [ProgramForm], the inputs from
/// [JobInputs] and the destination from [JobOutput], asks for any confirmation through
/// [ResultPreview], and submits the job. [JobPages] then shows the job's progress and logs.
/// [RuleForm] reuses the same program fields for rules. Forms apply only the fields that the user
/// changed (see [FieldValues]), so options that have no field are preserved.
@NullMarked
package dev.millrace.console.jobs;

import org.jspecify.annotations.NullMarked;

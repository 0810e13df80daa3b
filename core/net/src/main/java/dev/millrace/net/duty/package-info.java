/// Runs a node's recurring background tasks, which are called duties.
///
/// Start with `Duty`, which declares every task with its period and the nodes that it runs on. A
/// component passes `Duties` a *step*, a callback that does one round of the work. `Duties` calls
/// it on a thread of its own, at the intervals that `DutySchedule` chooses. The step can report
/// progress, failure or idleness through `DutyRun`. `DutyStates` records the outcomes, from which
/// failing and overdue tasks are reported.
@NullMarked
package dev.millrace.net.duty;

import org.jspecify.annotations.NullMarked;

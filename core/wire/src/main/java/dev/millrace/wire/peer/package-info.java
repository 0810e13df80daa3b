/// Remote procedure calls between the nodes of a cluster: their names, their encodings, and who may
/// make them.
///
/// Start with `Procedure`, which pairs a name with a `Codec` for the request and another for the
/// response. Each procedure belongs to a `Service`, which determines the port and the roles that
/// may call it. Classes such as `MasterCalls` and `BalancerCalls` declare the procedures. Every
/// procedure must be idempotent, because a call whose response is lost may be sent again.
@NullMarked
package dev.millrace.wire.peer;

import org.jspecify.annotations.NullMarked;

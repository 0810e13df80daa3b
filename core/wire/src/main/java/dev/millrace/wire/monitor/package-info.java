/// The calls that monitors make to the leader, all defined in `MonitorCalls`. A monitor is a
/// supervisor process that restarts one machine's nodes. Each monitor reports regularly to renew
/// its lease, and learns the state of the other monitors (its siblings). If one stops reporting, a
/// sibling can ask for the right to restart it.
@NullMarked
package dev.millrace.wire.monitor;

import org.jspecify.annotations.NullMarked;

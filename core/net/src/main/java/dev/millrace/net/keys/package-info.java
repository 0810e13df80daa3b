/// Lets the balancer, which has no keys of its own, pass job keys to its workers. `LeaderJobKeys`
/// asks the leader to encrypt a task's keys for the chosen worker. The balancer puts the result
/// into the task order, and only that worker's process can decrypt it.
@NullMarked
package dev.millrace.net.keys;

import org.jspecify.annotations.NullMarked;

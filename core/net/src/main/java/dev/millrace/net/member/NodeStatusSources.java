package dev.millrace.net.member;

import dev.millrace.model.cluster.Equipment;
import dev.millrace.model.cluster.NodeUsage;
import dev.millrace.wire.member.LocalProblems;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// The sources of the status that a node reports about itself to the masters.
///
/// @param usage the node's disk usage; called at startup, and then every second
/// @param equipment the node's cores, memory and programs; must not block. The node reopens its
///   sessions when the value changes
/// @param busy the number of requests and tasks in progress; must not block
/// @param localProblems the problems that the node has detected itself; must not block
public record NodeStatusSources(
    Supplier<NodeUsage> usage,
    Supplier<Equipment> equipment,
    IntSupplier busy,
    Supplier<LocalProblems> localProblems) {}

package dev.millrace.net.member;

import dev.millrace.model.cluster.Equipment;
import dev.millrace.model.cluster.NodeUsage;
import dev.millrace.wire.member.LocalProblems;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// The sources of the status that a node reports about itself.
///
/// @param usage called at startup, and then every second
/// @param equipment must not block. The node reopens its sessions when the value changes
/// @param busy the number of requests and tasks in progress; must not block
/// @param localProblems must not block
public record NodeStatusSources(
    Supplier<NodeUsage> usage,
    Supplier<Equipment> equipment,
    IntSupplier busy,
    Supplier<LocalProblems> localProblems) {}

package dev.millrace.model.cluster;

/// A problem that needs an operator's attention.
///
/// @param what one sentence that says what is affected and what is wrong
/// @param remedy what to do, including the command to run
/// @param reminder true for advice that does not make the cluster unhealthy
public record Problem(String what, String remedy, boolean reminder) {}

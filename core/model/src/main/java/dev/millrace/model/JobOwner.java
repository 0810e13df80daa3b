package dev.millrace.model;

/// The account that submitted a job. Only this account and administrators can see the job, and only
/// jobs of the same account can reuse its result.
///
/// @param id the account id, which is never reused
/// @param name the account's name when the job was submitted, for display
public record JobOwner(String id, String name) {}

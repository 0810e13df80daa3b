package dev.millrace.storage.maintenance;

/// A token that asserts that no other process writes to the volumes or commits to the catalog, and
/// that none will until this process exits. Garbage then needs no grace period, and any chunk that
/// the catalog doesn't know is an orphan, whatever its age.
///
/// The code that creates the token is responsible for this guarantee. Only the embedded node can
/// give it, after closing its catalog to other callers, so the build's architecture rules forbid
/// creating a token anywhere else.
public final class SoleWriter {}

package dev.millrace.model.catalog;

import dev.millrace.base.Bytes;

/// A general record: an opaque value that the catalog stores under a kind and a key. See decision
/// 39.
///
/// @param revision at least 1. Every write assigns a revision higher than any record has had
///   before, so a record that is deleted and recreated gets a different revision
public record StoredRecord(String kind, String key, long revision, Bytes value) {}

package dev.millrace.model.catalog;

import dev.millrace.base.Bytes;

/// A general record: a key-value entry that the catalog stores without interpreting it. The kind is
/// the record's type, and serves as a namespace for its key. See decision 39.
///
/// @param revision at least 1. Every write assigns a revision higher than any record has had
///   before, so a record that is deleted and recreated gets a different revision
public record StoredRecord(String kind, String key, long revision, Bytes value) {}

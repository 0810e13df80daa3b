package dev.millrace.model.catalog;

import dev.millrace.base.Bytes;

/// A general record: a key-value entry in the catalog. The kind is the record's type, and serves as
/// a namespace for its key. The catalog doesn't interpret most kinds, but it reads or writes some
/// itself, such as those of [FeedEntry] and [HistoryGap]. See decision 39.
///
/// @param revision at least 1. Every write assigns a revision higher than any record has had
///   before, so a record that is deleted and recreated gets a different revision
public record StoredRecord(String kind, String key, long revision, Bytes value) {}

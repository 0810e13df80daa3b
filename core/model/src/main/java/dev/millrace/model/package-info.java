/// Millrace's domain types, as records and sealed types with their validation rules. The package
/// doesn't access disks or the network, read a clock or define byte formats.
///
/// For storage, start with `StoredVersion`. A write is described by a `VersionWriteSpec` and
/// produces a `Stored`, whose `Content` is either inline or a `Manifest` of chunks in `Volume`s.
/// Committing it under a bucket and key creates the `StoredVersion`, which callers see as an
/// `ObjectInfo`.
///
/// For jobs, start with `Job`. Its `JobSpec` combines a `Program` with exact input versions, each
/// finished task yields a `TaskResult`, and callers see the job as a `JobInfo` or `JobProgress`.
/// Some released names use older terms: in `AnswerParts`, the *answer* is a job's result, and in
/// `Content.Inline`, *sealed* means encrypted.
@NullMarked
package dev.millrace.model;

import org.jspecify.annotations.NullMarked;

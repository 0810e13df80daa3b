package dev.millrace.records.move;

import dev.millrace.model.KeyScope;
import dev.millrace.model.VersionId;
import java.util.Map;

/// One file in a move (`millrace mv`), with its old and its new bucket and key.
///
/// @param live whether the file currently exists. It is false for a deleted file, whose earlier
///   versions are moved too
/// @param copies maps the id of each version that was moved by copying to the id of its copy. It is
///   empty from version 10 of the stored data format on, because versions then keep their ids
public record MovedKey(
    KeyScope from, KeyScope to, boolean live, Map<VersionId, VersionId> copies) {}

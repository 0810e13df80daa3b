package dev.millrace.records.move;

import dev.millrace.model.KeyScope;
import dev.millrace.model.VersionId;
import java.util.Map;

/// One key that is being moved.
///
/// @param live false for a deleted file
/// @param copies the new id of each version that received one. It is empty from format 10 on
public record MovedKey(
    KeyScope from, KeyScope to, boolean live, Map<VersionId, VersionId> copies) {}

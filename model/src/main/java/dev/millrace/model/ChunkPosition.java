package dev.millrace.model;

/// Where a chunk lies in the piece that is being written.
///
/// @param extent its number in the piece, from 0
/// @param offset of its first byte in the piece
/// @param lastExtent whether the piece ends with it
/// @param lastPiece whether the version ends with it
public record ChunkPosition(
    int extent, long offset, int plainBytes, boolean lastExtent, boolean lastPiece) {}

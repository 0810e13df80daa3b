/// Millrace's byte formats (records, frames, messages and log entries), the codecs that convert
/// between them and the `model` types, and encryption.
///
/// Start with `EncryptedChunk`, the encrypted form in which file data travels from a writer to the
/// volumes. Before changing any layout, read `FeatureFormat`: a new layout needs a new format
/// number, and may be written only once the cluster has activated it. The subpackages hold the
/// formats for each area, such as the catalog and chunk access tokens.
@NullMarked
package dev.millrace.wire;

import org.jspecify.annotations.NullMarked;

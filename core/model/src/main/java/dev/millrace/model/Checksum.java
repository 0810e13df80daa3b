package dev.millrace.model;

/// A checksum of a version's bytes, or of a part of them.
///
/// @param algorithm as S3 names it, such as `CRC32C`
/// @param value in Base64. A checksum of the checksums of N parts ends with `-N`
public record Checksum(String algorithm, String value) {
  public boolean composite() {
    return value.indexOf('-') >= 0;
  }
}

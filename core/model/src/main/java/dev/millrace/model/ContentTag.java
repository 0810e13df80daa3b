package dev.millrace.model;

/// What every copy of a version has in common with it. Versions with equal tags have equal bytes.
/// The reverse holds only among ETags that are an MD5.
public record ContentTag(long sizeBytes, String etag) {
  public static ContentTag of(StoredVersion version) {
    return new ContentTag(version.sizeBytes(), version.etag());
  }

  public static ContentTag of(Listed version) {
    return new ContentTag(version.sizeBytes(), version.etag());
  }

  /// Whether the ETag is that of joined parts, which says nothing about the MD5 of the whole.
  public boolean opaque() {
    return etag.contains("-");
  }

  @Override
  public String toString() {
    return sizeBytes + ":" + etag;
  }
}

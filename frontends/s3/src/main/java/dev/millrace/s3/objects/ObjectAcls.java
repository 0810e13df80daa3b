package dev.millrace.s3.objects;

import dev.millrace.s3.access.Acls;
import dev.millrace.s3.call.S3Call;
import dev.millrace.s3client.protocol.XmlWriter;

/// Names the owners of objects in listings.
final class ObjectAcls {
  private ObjectAcls() {}

  /// Adds an element that names the owner of something in the request's bucket.
  ///
  /// @param acl the stored ACL, or an empty string if it isn't known, as in a listing of objects.
  ///   With an empty string, the bucket's owner is shown
  static void addOwner(S3Call call, XmlWriter xml, String element, String acl) {
    String name = Acls.ofObject(call, acl).owner().name();
    xml.open(element).add("ID", name).add("DisplayName", name).close();
  }
}

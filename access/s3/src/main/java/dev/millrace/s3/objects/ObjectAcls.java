package dev.millrace.s3.objects;

import dev.millrace.s3.call.S3Call;
import dev.millrace.s3.protocol.S3Error;
import dev.millrace.s3.protocol.XmlWriter;
import java.util.Set;

/// The owners and grants of objects.
public final class ObjectAcls {
  private static final Set<String> PRIVATE = Set.of("private", "bucket-owner-full-control");

  private ObjectAcls() {}

  /// The text for [ObjectDetails#acl] of the version that a request stores.
  static String of(S3Call call) {
    if (!PRIVATE.contains(call.header("x-amz-acl").orElse("private"))) {
      throw S3Error.NOT_IMPLEMENTED.exception("This ACL is not implemented");
    }
    return "";
  }

  /// Adds an element that names the owner of something in the request's bucket.
  ///
  /// @param acl empty where it is not known, as in a listing
  static void owner(S3Call call, XmlWriter xml, String element, String acl) {
    String name = call.caller().name();
    xml.open(element).add("ID", name).add("DisplayName", name).close();
  }
}

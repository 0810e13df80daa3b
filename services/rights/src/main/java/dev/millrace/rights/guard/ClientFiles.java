package dev.millrace.rights.guard;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.OpenObject;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Role;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.cluster.ClientKey;
import dev.millrace.model.cluster.ClientRight;
import java.io.InputStream;
import java.util.List;
import java.util.function.Function;

/// The files as programs with a [ClientKey] use them over ZeroMQ. A key's rights hold in all
/// buckets but those of Millrace itself. A refusal is ACCESS_DENIED. Thread-safe.
public final class ClientFiles {
  private final Function<Caller, Files> audited;

  /// @param audited gives the files, without checks, for the caller that stands for a key
  public ClientFiles(Function<Caller, Files> audited) {
    this.audited = audited;
  }

  /// Opens a file with the rights of a client's key.
  public OpenObject open(ClientKey key, ObjectRef ref, ByteRange range) {
    return files(key, ClientRight.READ, ref.bucket()).open(ref, range);
  }

  /// Stores a file with the rights of a client's key.
  ///
  /// @param request the gateway has chosen its version id, not the client
  public ObjectInfo put(ClientKey key, PutRequest request, InputStream body) {
    return files(key, ClientRight.WRITE, request.bucket()).put(request, body);
  }

  /// Lets a key pass that has the right.
  public static void require(ClientKey key, ClientRight right) {
    if (!key.rights().contains(right)) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          "client '%s': its key doesn't have the '%s' permission: get another with 'millrace clients add'"
              .formatted(key.name(), right));
    }
  }

  private Files files(ClientKey key, ClientRight right, BucketName bucket) {
    require(key, right);
    if (bucket.system()) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          "bucket '" + bucket + "': it is reserved for Millrace: use another");
    }
    return audited.apply(
        new Caller(
            "client-" + key.id(), "(client " + key.name() + ")", Role.USER, false, List.of(), ""));
  }
}

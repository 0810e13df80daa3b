package dev.millrace.client.api;

import dev.millrace.base.MillraceException;
import dev.millrace.model.ObjectInfo;
import java.util.Arrays;

/// One JSON line of the response in which a node reports its progress while it directly reads or
/// writes a client's local file (a [SharedFile]). The last line gives the outcome of the transfer.
public sealed interface TransferLine {
  /// The progress of the transfer.
  ///
  /// @param bytes the total number of bytes read or written so far
  record Moved(long bytes) implements TransferLine {}

  /// In an upload, the node has read the whole file. The client has kept its request body open so
  /// far, and confirms the upload by ending it. The node then stores the file. It stores nothing if
  /// the connection breaks instead.
  ///
  /// @param bytes the total number of bytes read
  record Read(long bytes) implements TransferLine {}

  /// In a download, the node could not write to the client's file.
  ///
  /// @param why the operating system's error message
  record Unwritable(String why) implements TransferLine {}

  /// The transfer has succeeded, and `version` is the version that was stored or downloaded.
  record Done(ObjectInfo version) implements TransferLine {}

  record Failed(MillraceException why) implements TransferLine {}

  /// Parses a whole line, without its line feed.
  static TransferLine parse(byte[] line) {
    JsonObject json = JsonObject.parse(line);
    if (json.has("moved")) {
      return new Moved(json.number("moved"));
    }
    if (json.has("read")) {
      return new Read(json.number("read"));
    }
    if (json.has("unwritable")) {
      return new Unwritable(json.text("unwritable"));
    }
    return json.has("done")
        ? new Done(VersionJson.object(json.object("done")))
        : new Failed(ErrorJson.error(json.object("failed")));
  }

  /// Encodes the line, with its line feed.
  default byte[] line() {
    JsonObject json =
        switch (this) {
          case Moved moved -> new JsonObject().with("moved", moved.bytes());
          case Read read -> new JsonObject().with("read", read.bytes());
          case Unwritable unwritable -> new JsonObject().with("unwritable", unwritable.why());
          case Done done -> new JsonObject().with("done", VersionJson.of(done.version()));
          case Failed failed -> new JsonObject().with("failed", ErrorJson.error(failed.why()));
        };
    byte[] bytes = json.bytes();
    byte[] line = Arrays.copyOf(bytes, bytes.length + 1);
    line[bytes.length] = '\n';
    return line;
  }
}

package dev.millrace.wire.message;

import dev.millrace.base.Check;
import dev.millrace.model.JobId;
import dev.millrace.model.VersionId;

/// The header of a control message, which is sent as the first of its ZeroMQ frames. Its layout is
/// one of the C structs in `docs/design/protocol.md`, and each record here represents one of them.
/// The records omit the sender's id (`node_uuid`), which is added when the message is encoded.
/// Every header starts with the struct `generic_message`:
///
/// ```
///  0        1                8                 16                24               32
/// ┌────────┬────────────────┬─────────────────┬─────────────────┬────────────────┐
/// │ type   │ 7 bytes unused │ node_uuid_upper │ node_uuid_lower │ header_length  │
/// └────────┴────────────────┴─────────────────┴─────────────────┴────────────────┘
/// ```
///
/// `header_length` is the length of the whole struct. Numbers are unsigned and little-endian.
/// Unused bytes are written as zeros and ignored when read.
public sealed interface Header {
  int GENERIC_BYTES = 32;
  int WORKER_REQUEST_BYTES = 64;
  int WORKER_STATUS_BYTES = 56;
  int FILE_REQUEST_BYTES = 48;
  int FILE_RESPONSE_BYTES = 56;

  MessageType type();

  /// `generic_message` alone.
  record Plain(MessageType type) implements Header {
    public Plain {
      Check.that(type.headerBytes() == GENERIC_BYTES, "%s has fields of its own", type);
    }
  }

  /// `worker_request`: a task for a worker.
  ///
  /// ```
  ///  32               40               48               56                64
  /// ┌────────────────┬────────────────┬────────────────┬─────────────────┐
  /// │ job_uuid_upper │ job_uuid_lower │ program_length │ num_input_files │
  /// └────────────────┴────────────────┴────────────────┴─────────────────┘
  /// ```
  record WorkerRequest(JobId job, long programBytes, long inputFileCount) implements Header {
    @Override
    public MessageType type() {
      return MessageType.WORKER_REQUEST;
    }
  }

  /// `worker_status`: how far a worker is with a job.
  ///
  /// ```
  ///  32               40               48      49               56
  /// ┌────────────────┬────────────────┬───────┬────────────────┐
  /// │ job_uuid_upper │ job_uuid_lower │ state │ 7 bytes unused │
  /// └────────────────┴────────────────┴───────┴────────────────┘
  /// ```
  ///
  /// @param state one byte. An external worker sends 1 (idle), 2 (running), 3 (finished) or 4
  ///   (failed). A cluster member always sends 0, and reports on its tasks in the body
  record WorkerStatus(JobId job, int state) implements Header {
    public WorkerStatus {
      Check.that(state >= 0 && state <= 0xff, "state %d", state);
    }

    @Override
    public MessageType type() {
      return MessageType.WORKER_STATUS;
    }
  }

  /// `file_request`: asks for a file.
  ///
  /// ```
  ///  32                40                48
  /// ┌─────────────────┬─────────────────┐
  /// │ file_uuid_upper │ file_uuid_lower │
  /// └─────────────────┴─────────────────┘
  /// ```
  record FileRequest(VersionId file) implements Header {
    @Override
    public MessageType type() {
      return MessageType.FILE_REQUEST;
    }
  }

  /// `file_response`: a piece of a file.
  ///
  /// ```
  ///  32                40                48            56
  /// ┌─────────────────┬─────────────────┬─────────────┐
  /// │ file_uuid_upper │ file_uuid_lower │ file_length │
  /// └─────────────────┴─────────────────┴─────────────┘
  /// ```
  record FileResponse(VersionId file, long fileBytes) implements Header {
    @Override
    public MessageType type() {
      return MessageType.FILE_RESPONSE;
    }
  }
}

package dev.millrace.wire.zeromq;

import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.plugin.Option;
import dev.millrace.plugin.Split;
import java.util.List;

/// A request to a gateway from an external program that uses the ZeroMQ protocol, either to
/// transfer a file or to act as a worker. An *attempt* is one execution of a task by such a worker.
/// Lengths and offsets are never negative.
public sealed interface ClientRequest {
  /// The maximum credit, which is the number of blocks of a transfer that may be in flight. Four
  /// blocks of 256 KiB are 1 MiB, enough to keep ZeroMQ's encryption (CURVE) busy.
  int MAX_CREDIT = 4;

  /// Downloads a stored file.
  record Fetch(ObjectRef file, long offset, int credit) implements ClientRequest {}

  /// Uploads a file.
  record Store(BucketName bucket, ObjectKey key, long lengthBytes, int credit)
      implements ClientRequest {}

  /// Announces that a worker is idle, and describes its program.
  ///
  /// @param version the version of the program's results, starting at 1
  record Idle(int version, Split split, String description, List<Option> options)
      implements ClientRequest {
    public Idle {
      options = List.copyOf(options);
    }
  }

  /// A request that concerns the attempt assigned to a worker.
  sealed interface OfAttempt extends ClientRequest {
    Attempt attempt();
  }

  /// Names an attempt.
  ///
  /// @param number counts the attempts of a connection, from 1
  record Attempt(JobId job, long number) {}

  /// Downloads the worker's part of one input.
  record Input(Attempt attempt, long index, int credit) implements OfAttempt {}

  /// Uploads the next bytes of the worker's output.
  record Output(Attempt attempt, long lengthBytes, int credit) implements OfAttempt {}

  /// Tells the gateway that the worker is still computing, so that it isn't considered lost.
  record Running(Attempt attempt) implements OfAttempt {}

  record Finished(Attempt attempt, long outputBytes) implements OfAttempt {}

  record Failed(Attempt attempt, String message) implements OfAttempt {}
}

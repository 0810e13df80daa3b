package dev.millrace.rights.guard;

import dev.millrace.client.OpenObject;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Right;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ReadStats;
import dev.millrace.model.catalog.FeedOrigin;
import dev.millrace.records.audit.Audit;
import dev.millrace.records.audit.Event;
import dev.millrace.rights.quotas.StoredQuotas;
import java.io.OutputStream;
import java.util.Optional;

/// The audit log, for the calls of one caller.
record AuditTrail(Caller caller, Audit audit, StoredQuotas quotas) {
  /// Names the caller in the feeds of buckets.
  FeedOrigin origin() {
    return FeedOrigin.current().by(caller.name(), caller.address());
  }

  /// A new bucket. It also counts for the quota of its maker.
  void madeBucket(BucketName name) {
    administered("make-bucket", name.value());
    if (!caller.home()) {
      quotas.noteMaker(name, caller.id());
    }
  }

  /// A change to the buckets, the machines or their keys.
  void administered(String action, String subject) {
    audit.record(caller, action, subject);
  }

  /// Work on files or jobs.
  void worked(String action, Object subject) {
    audit.record(caller, action, subject.toString());
  }

  void worked(Event event) {
    audit.record(caller, event);
  }

  /// A put. Those of the home's token are left out: they show nothing to anyone, and a large upload
  /// would fill the log with them.
  void stored(ObjectInfo version) {
    if (!caller.home()) {
      worked("put", version.ref());
    }
  }

  /// A read that its caller repeats every second or so.
  void polled(String action, String subject) {
    audit.recordHourly(caller, Event.of(action, subject));
  }

  void downloaded(ObjectInfo version) {
    worked(Event.download(version.ref(), version.producer()));
  }

  void refused(Right right, BucketName bucket, String key) {
    audit.refused(caller, right.word(), bucket + "/" + key);
  }

  /// An object whose download is reported when its bytes are asked for. Opening alone is not one.
  OpenObject watched(OpenObject object) {
    return new OpenObject() {
      @Override
      public ObjectInfo info() {
        return object.info();
      }

      @Override
      public ByteRange.Resolved part() {
        return object.part();
      }

      @Override
      public void writeTo(OutputStream sink) {
        downloaded(object.info());
        object.writeTo(sink);
      }

      @Override
      public Optional<ReadStats> stats() {
        return object.stats();
      }

      @Override
      public void close() {
        object.close();
      }
    };
  }
}

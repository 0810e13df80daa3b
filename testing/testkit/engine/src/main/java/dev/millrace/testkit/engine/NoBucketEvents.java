package dev.millrace.testkit.engine;

import dev.millrace.client.access.Caller;
import dev.millrace.client.s3.BucketEvents;
import dev.millrace.client.s3.EventFilter;
import dev.millrace.model.BucketName;
import java.util.List;

/// The event notifications of a store that has none.
public final class NoBucketEvents implements BucketEvents {
  @Override
  public List<Notification> notifications(BucketName bucket) {
    return List.of();
  }

  @Override
  public void configure(Caller caller, BucketName bucket, List<Notification> notifications) {
    throw new AssertionError("this store has no events");
  }

  @Override
  public Watch watch(Caller caller, BucketName bucket, EventFilter filter) {
    throw new AssertionError("this store has no events");
  }
}

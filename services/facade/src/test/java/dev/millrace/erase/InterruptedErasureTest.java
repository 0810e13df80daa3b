package dev.millrace.erase;

import static dev.millrace.facade.MemoryStore.LAB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.EraseOperations.Erase;
import dev.millrace.client.operation.EraseOperations.Group;
import dev.millrace.facade.MemoryStore;
import dev.millrace.model.BucketName;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.VersionId;
import dev.millrace.records.Records;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class InterruptedErasureTest {
  private static final Erase REQUEST =
      new Erase(
          new KeyScope(LAB, "bed"),
          Group.OWN,
          List.of(),
          false,
          Optional.empty(),
          Optional.empty());

  @Test
  void itGoesOnAfterACrashAtAnyCommandAndSparesTheNextPatient() {
    int commands = 1;
    while (crashesAfter(commands)) {
      commands++;
    }
    assertThat(commands).isGreaterThan(8);
  }

  private static boolean crashesAfter(int commands) {
    try (MemoryStore store = storeWithCopies()) {
      var left = new AtomicInteger(commands);
      store.catalog.beforeCommand(_ -> {
        if (left.decrementAndGet() < 0) {
          throw new MillraceException(ErrorCode.UNAVAILABLE, "catalog: crashed: start it");
        }
      });
      try {
        store.erase(REQUEST, () -> {});
        return false;
      } catch (MillraceException _) {
        left.set(Integer.MAX_VALUE);
      }
      store.clock.advanceMillis(1);
      ObjectInfo next = store.put(LAB, "bed", "the next patient");
      new PendingErasures(store.eraseParts()).step();
      assertThat(versions(store)).as("after %d commands", commands).containsExactly(next.id());
      assertThat(new Records(store.catalog).any(EraseOrder.KIND, "")).isFalse();
      return true;
    }
  }

  @Test
  void aCopyThatIsMadeMeanwhileGoesToo() {
    try (MemoryStore store = storeWithCopies()) {
      var copied = new AtomicBoolean();
      store.catalog.beforeCommand(_ -> {
        if (!copied.getAndSet(true)) {
          copy(store, "late");
        }
      });
      assertThat(store.erase(REQUEST, () -> {}).items()).hasSize(4);
      assertThat(versions(store)).isEmpty();
    }
  }

  private static MemoryStore storeWithCopies() {
    var store = new MemoryStore();
    store.catalog.withBucket(BucketName.CATALOG.value(), new StoragePolicy.Replicated(1));
    store.put(LAB, "bed", "rows".repeat(2000));
    copy(store, "a");
    copy(store, "z");
    return store;
  }

  private static void copy(MemoryStore store, String key) {
    store.files().copy(ObjectRef.current(LAB, new ObjectKey("bed")), LAB, new ObjectKey(key));
  }

  private static List<VersionId> versions(MemoryStore store) {
    return store
        .files()
        .list(new ListRequest(LAB, "", "", true, Optional.empty(), 99))
        .entries()
        .stream()
        .map(Listed::version)
        .toList();
  }
}

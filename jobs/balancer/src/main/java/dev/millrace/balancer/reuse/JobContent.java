package dev.millrace.balancer.reuse;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.content.ContentReader;
import dev.millrace.content.ContentStore;
import dev.millrace.model.Content;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Stored;
import dev.millrace.model.WrappedKey;
import dev.millrace.net.LostChunks;
import dev.millrace.net.VolumeLeases;
import java.util.function.Supplier;

/// The operations on stored file contents that the balancer (job scheduler) needs. Thread-safe.
public interface JobContent {
  /// Creates the key with which a new job's output is encrypted.
  WrappedKey newSessionKey();

  /// Whether the content has as many copies as the storage policy requires.
  boolean hasAllCopies(Content content, StoragePolicy policy);

  /// The chunks that the store has lost.
  LostChunks lostChunks();

  /// Opens a result for a reader in the balancer's own process. In a cluster, this fails with
  /// KEY_MISSING, because the balancer has no keys.
  ContentReader open(Stored stored);

  /// Returns the implementation for a standalone node.
  static JobContent of(ContentStore store) {
    return new JobContent() {
      @Override
      public WrappedKey newSessionKey() {
        return store.newDataKey();
      }

      @Override
      public boolean hasAllCopies(Content content, StoragePolicy policy) {
        return store.hasAllCopies(content, policy);
      }

      @Override
      public LostChunks lostChunks() {
        return store.losses();
      }

      @Override
      public ContentReader open(Stored stored) {
        return store.open(stored);
      }
    };
  }

  /// Returns the implementation for a cluster's primary balancer, which has no keys and so can't
  /// open content.
  static JobContent withoutKeys(Supplier<WrappedKey> sessionKeys, VolumeLeases leases) {
    return new JobContent() {
      @Override
      public WrappedKey newSessionKey() {
        return sessionKeys.get();
      }

      @Override
      public boolean hasAllCopies(Content content, StoragePolicy policy) {
        return leases.hasAllCopies(content, policy);
      }

      @Override
      public LostChunks lostChunks() {
        return leases.losses();
      }

      @Override
      public ContentReader open(Stored stored) {
        throw new MillraceException(
            ErrorCode.KEY_MISSING, "result: a balancer has no keys: read it at a gateway");
      }
    };
  }
}

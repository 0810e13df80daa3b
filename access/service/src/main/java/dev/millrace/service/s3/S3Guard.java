package dev.millrace.service.s3;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Access;
import dev.millrace.client.Millrace;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Right;
import dev.millrace.client.access.Role;
import dev.millrace.client.s3.S3Access;
import dev.millrace.client.s3.S3Action;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.service.accounts.Accounts;
import java.util.List;
import java.util.stream.Stream;

/// Decides what callers may do through S3. Thread-safe.
public final class S3Guard implements S3Access {
  private final Access access;
  private final Accounts accounts;
  private final Catalog catalog;

  public S3Guard(Access access, Accounts accounts, Catalog catalog) {
    this.access = access;
    this.accounts = accounts;
    this.catalog = catalog;
  }

  @Override
  public Key key(String accessKey, String address) {
    return accounts.accessKey(accessKey, address);
  }

  @Override
  public Millrace permit(Caller caller, Attempt attempt) {
    BucketName bucket = attempt.bucket();
    String key = attempt.key();
    boolean any =
        caller.administrator()
            || caller.grants().stream().anyMatch(it -> it.bucket().equals(bucket.value()));
    boolean allowed =
        switch (attempt.action().need()) {
          case ACCOUNT -> caller.signedIn();
          case ANY_RIGHT, LIST -> any;
          case OWNER, OBJECT_OWNER -> owns(caller, bucket);
          case READ -> caller.may(Right.READ, bucket, key);
          case WRITE, WRITE_PREFIX -> caller.may(Right.WRITE, bucket, key);
          case DELETE -> caller.may(Right.DELETE, bucket, key);
          case SHARE -> caller.may(Right.READ, bucket, key) && caller.may(Right.SHARE, bucket, key);
        };
    if (!allowed) {
      if (attempt.action() != S3Action.CREATE_BUCKET) {
        var _ = catalog.query(new CatalogQuery.GetBucket(bucket));
      }
      throw denied();
    }
    return access.as(
        attempt.action().need() == S3Action.Need.LIST
            ? caller
            : new Caller(
                caller.id(),
                caller.name(),
                Role.ADMINISTRATOR,
                false,
                List.of(),
                caller.address()));
  }

  @Override
  public List<Bucket> buckets(Caller caller) {
    if (!caller.signedIn()) {
      throw denied();
    }
    return access.as(caller).files().buckets();
  }

  @Override
  public void own(Caller caller, Bucket bucket) {
    if (!caller.administrator()) {
      accounts.grantAll(caller, bucket);
    }
  }

  @Override
  public boolean owns(Caller caller, BucketName bucket) {
    return Stream.of(Right.values()).allMatch(right -> caller.may(right, bucket, ""));
  }

  @Override
  public void changed() {
    accounts.changed();
  }

  private static MillraceException denied() {
    return new MillraceException(ErrorCode.ACCESS_DENIED, "Access Denied");
  }
}

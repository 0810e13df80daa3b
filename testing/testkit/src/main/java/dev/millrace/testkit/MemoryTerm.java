package dev.millrace.testkit;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.net.Catalog;
import dev.millrace.net.LeadershipTerm;

/// The first term of a catalog, which lasts until a test ends it. Thread-safe.
public final class MemoryTerm implements LeadershipTerm {
  private final MemoryCatalog catalog;
  private volatile boolean over;
  private volatile long lineage = 1;

  public MemoryTerm(MemoryCatalog catalog) {
    this.catalog = catalog;
  }

  /// Makes it a term of a cluster that was recovered.
  public void recover() {
    lineage = 2;
  }

  /// Lets [#confirm] fail from now on.
  public void end() {
    over = true;
  }

  @Override
  public long lineage() {
    return lineage;
  }

  @Override
  public long number() {
    return 1;
  }

  @Override
  public Catalog catalog() {
    return catalog;
  }

  @Override
  public void confirm() {
    if (over) {
      throw new MillraceException(ErrorCode.NOT_LEADER, "term: it is over: this is a test");
    }
  }

  @Override
  public long appliedIndex() {
    return catalog.executed().size();
  }

  @Override
  public long appliedMillis() {
    return 0;
  }
}

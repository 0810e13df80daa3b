package dev.millrace.worker;

import dev.millrace.base.Id128;
import dev.millrace.model.JobId;
import dev.millrace.program.TaskContext;
import java.util.function.Supplier;

/// The context of a task that runs alone, without a worker. Tests override the methods that they
/// need.
public class FakeContext implements TaskContext {
  @Override
  public void check() {}

  @Override
  public void beginFile(String name) {}

  @Override
  public JobId job() {
    return new JobId(new Id128(0, 1));
  }

  @Override
  public int task() {
    return 0;
  }

  @Override
  public int inputCount() {
    return 1;
  }

  @Override
  public int limitFactor() {
    return 1;
  }

  @Override
  public void log(byte[] source, int offset, int length) {}

  @Override
  public void addToCounter(String counter, long amount) {}

  /// Creates a new object each time.
  @Override
  public <T extends AutoCloseable> T cached(Class<T> type, Supplier<T> make) {
    return make.get();
  }

  @Override
  public byte[] buffer() {
    return new byte[0];
  }
}

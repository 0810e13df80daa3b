package dev.millrace.worker.each;

import dev.millrace.base.MillraceException;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectRef;
import dev.millrace.program.ExternalWork;
import dev.millrace.program.RunNotes;
import dev.millrace.program.StoredFile;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The task context that a program sees when `--each` runs it over a single input. It has its own
/// counters, and puts files into that input's output folder.
final class OneInputContext implements TaskContext {
  private final TaskContext real;
  private final String folder;
  private final int task;
  private final List<Map.Entry<String, StoredFile>> inputGroup;
  private final Map<String, Long> counters = new HashMap<>();

  OneInputContext(
      TaskContext real, String folder, int task, List<Map.Entry<String, StoredFile>> inputGroup) {
    this.inputGroup = inputGroup;
    this.real = real;
    this.folder = folder;
    this.task = task;
  }

  Map<String, Long> counters() {
    return counters;
  }

  @Override
  public void add(String counter, long amount) {
    counters.merge(counter, amount, Long::sum);
    if (RunNotes.isForJob(counter)) {
      real.add(counter, amount);
    }
  }

  @Override
  public void beginFile(String name) {
    real.beginFile(folder + "/" + name);
  }

  @Override
  public int task() {
    return task;
  }

  @Override
  public List<Map.Entry<String, StoredFile>> inputGroup() {
    return inputGroup;
  }

  @Override
  public int inputs() {
    return 1;
  }

  @Override
  public void check() {
    real.check();
  }

  @Override
  public void park() {
    real.park();
  }

  @Override
  public JobId job() {
    return real.job();
  }

  @Override
  public void withoutSlot(Runnable wait) {
    real.withoutSlot(wait);
  }

  @Override
  public long reservedMemoryBytes() {
    return real.reservedMemoryBytes();
  }

  @Override
  public int limitFactor() {
    return real.limitFactor();
  }

  @Override
  public void log(byte[] source, int offset, int length) {
    real.log(source, offset, length);
  }

  @Override
  public <T extends AutoCloseable> T kept(Class<T> type, Supplier<T> make) {
    return real.kept(type, make);
  }

  @Override
  public StoredFile openWith(ObjectRef file) {
    return real.openWith(file);
  }

  @Override
  public byte[] buffer() {
    return real.buffer();
  }

  @Override
  public void runWithExternalWork(ExternalWork externalWork, Work work) throws IOException {
    real.runWithExternalWork(externalWork, work);
  }

  @Override
  public void whenCancelled(Consumer<MillraceException> listener) {
    real.whenCancelled(listener);
  }

  @Override
  public void giveUp(MillraceException why) {
    real.giveUp(why);
  }
}

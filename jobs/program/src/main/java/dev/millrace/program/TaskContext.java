package dev.millrace.program;

import dev.millrace.base.MillraceException;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectRef;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The services that a worker offers to a running task. Only the task's thread may use them, unless
/// a method says otherwise.
public interface TaskContext {
  /// Throws when the task was cancelled, and waits while other tasks use its slot. Reading input
  /// and writing output call this method. Work that does neither for longer than 100 ms must call
  /// it itself. In threads other than the task's, it only throws and never waits. (Tasks are not
  /// interrupted.)
  ///
  /// @throws dev.millrace.base.MillraceException CANCELLED
  void check();

  /// Parks the task's thread until [#check] is due, or until another thread unparks it. Like
  /// [LockSupport#park()], it may return earlier.
  default void park() {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
  }

  /// Begins a file, when the answer consists of files. Everything that is written to the task's
  /// output from now on belongs to this file, until the next file begins or the task ends. A task
  /// that runs again writes its files again. Only the thread that writes the output may call this.
  ///
  /// @param name the path below the job's output, such as `a/b.txt`
  /// @throws dev.millrace.base.MillraceException INVALID_KEY when the name is too long or not a
  ///   relative path of plain names, BAD_INPUT when this task has already written a file with this
  ///   name, TOO_LARGE when there are too many files
  void beginFile(String name);

  /// Returns an action that removes the file that is being written from the result. It is absent
  /// where written bytes can't be taken back, such as on a volunteer's PC.
  default Optional<Runnable> fileDiscarder() {
    return Optional.empty();
  }

  /// The job of this task.
  JobId job();

  /// Lets other tasks use the slot during a wait of up to 100 ms for something else than the
  /// processor.
  default void withoutSlot(Runnable wait) {
    wait.run();
  }

  /// If the worker has a free slot, another thread repeats `step` in it, until that returns false
  /// or a task wants the slot. It may never be called, so the task must be able to do all its work
  /// alone.
  ///
  /// @param step takes some milliseconds, and does not throw
  default void assist(BooleanSupplier step) {}

  /// The number of this task in its stage, from 0.
  int task();

  /// The number of inputs of the job, including those that this piece does not touch.
  int inputs();

  /// The factor by which this attempt may exceed the job's limits. It is 1 at first, and larger
  /// after an attempt that reached a limit.
  int limitFactor();

  /// The most memory that a command of this attempt may get, whatever [#limitFactor] allows.
  default long reservedMemoryBytes() {
    return Long.MAX_VALUE;
  }

  /// Adds to the log that the program writes for people. The last 64 KiB are kept, and `millrace
  /// logs` shows them. Other threads than the task's may call this, too.
  void log(byte[] source, int offset, int length);

  /// Names the input or key range that the task works on from now, for its log lines and for the
  /// list of running tasks.
  default void workingOn(String input) {}

  /// Adds to one of the counters that the combining step receives.
  void add(String counter, long amount);

  /// The input of this run and then its companions, by their labels. Empty in a job without
  /// companions.
  default List<Map.Entry<String, StoredFile>> inputGroup() {
    return List.of();
  }

  /// Opens a file of the job's `--with`. Other threads than the task's may call this, too. The
  /// result can be used until the job ends.
  ///
  /// @throws dev.millrace.base.MillraceException NO_SUCH_VERSION when it was destroyed
  default StoredFile openWith(ObjectRef file) {
    throw new IllegalStateException("bug: this context has no stored files");
  }

  /// An object that is expensive to create, for example a compression context or a large buffer.
  /// Tasks use it one after the other, and there is one object for each type. It is in the state in
  /// which the previous task left it, perhaps a task of another job, so an answer must not depend
  /// on its content. The worker closes the object when the worker itself ends.
  <T extends AutoCloseable> T kept(Class<T> type, Supplier<T> make);

  /// A buffer of 1 MiB for reading, kept like the objects of [#kept].
  byte[] buffer();

  /// Runs `work` while `externalWork` works for this task in other threads or processes. The
  /// external processor time counts as the task's, and that work pauses while the task waits for
  /// its slot. So the task's thread must call [#check] every 100 ms. A task can have one
  /// [ExternalWork] at a time. Where tasks do not take turns, this method only runs the work.
  default void accompanied(ExternalWork externalWork, Work work) throws IOException {
    work.run();
  }

  /// Tells `listener` the reason when the task is cancelled, or at once when it already is. The
  /// listener runs on any thread, perhaps twice, and must not wait. It replaces an earlier one.
  default void whenCancelled(Consumer<MillraceException> listener) {}

  /// Fails the task without its thread, which runs code that does not return. Another thread calls
  /// this, at most once. The caller guarantees that the task's thread stays in that code until this
  /// method has returned, and then ends the task with an exception. It must not use the input or
  /// the output again.
  default void giveUp(MillraceException why) {}

  /// A part of a task's work.
  interface Work {
    void run() throws IOException;
  }
}

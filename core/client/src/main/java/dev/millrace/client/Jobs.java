package dev.millrace.client;

import dev.millrace.base.Limits;
import dev.millrace.model.BucketName;
import dev.millrace.model.InstructionInfo;
import dev.millrace.model.JobCounts;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.JobOptions;
import dev.millrace.model.JobOwner;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobSandbox;
import dev.millrace.model.KeySelection;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program;
import dev.millrace.model.TaskId;
import dev.millrace.model.catalog.Page;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.ResourceUsage;
import dev.millrace.model.task.Resources;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.model.task.TaskLog;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Runs programs over stored files. Pass a [JobRequest] to [#submit], which returns without waiting
/// for the job. Then call [#output] to wait for its result (called its answer below), or follow it
/// with [#progress] or [#await].
public interface Jobs {
  /// Accepts a job and begins it. When its answer is known already, it has succeeded on return
  /// ([JobRequest.Reuse]). Fails with NO_SUCH_PROGRAM (names the nearest), INVALID_ARGUMENT,
  /// PLUGIN_FAILED, SANDBOX_INCOMPLETE, NO_SUCH_KEY for an input, NO_SUCH_BUCKET for the output.
  JobProgress submit(JobRequest request);

  /// A request to run a program over some inputs.
  ///
  /// @param inputs in order; without a version the current one is meant, and fixed now
  /// @param labels how answers name each input; as many as inputs
  /// @param outputBucket with `outputKey`, where the answer is published; absent to keep it 7 days
  ///   among the results
  /// @param outputKey for an answer that is files the prefix of their keys, with or without a `/`
  ///   at its end
  /// @param reuse whether an earlier answer will do
  /// @param prefixes inputs that are named by what their keys begin with, in order
  /// @param owner the account to which the job belongs. A gateway replaces it by the caller
  /// @param orphans what a program with `each` does about outputs whose inputs are gone
  record JobRequest(
      Program program,
      List<ObjectRef> inputs,
      List<String> labels,
      Optional<BucketName> outputBucket,
      Optional<ObjectKey> outputKey,
      JobOptions options,
      Reuse reuse,
      List<PrefixInput> prefixes,
      Optional<JobOwner> owner,
      Orphans orphans) {
    /// What a job may take over from earlier ones.
    public enum Reuse {
      /// When the same job was run before, its answer is given again without computing it.
      ALLOWED,
      /// Everything is computed again, and later jobs are given this answer.
      FRESH,
      /// Everything is computed again, and no later job is given this answer.
      APART
    }

    public JobRequest {
      inputs = List.copyOf(inputs);
      labels = List.copyOf(labels);
      prefixes = List.copyOf(prefixes);
    }

    /// Makes a request that keeps the outputs whose inputs are gone.
    public JobRequest(
        Program program,
        List<ObjectRef> inputs,
        List<String> labels,
        Optional<BucketName> outputBucket,
        Optional<ObjectKey> outputKey,
        JobOptions options,
        Reuse reuse,
        List<PrefixInput> prefixes,
        Optional<JobOwner> owner) {
      this(
          program,
          inputs,
          labels,
          outputBucket,
          outputKey,
          options,
          reuse,
          prefixes,
          owner,
          Orphans.KEEP);
    }

    /// Makes a request that names no owner, and keeps the outputs whose inputs are gone.
    public JobRequest(
        Program program,
        List<ObjectRef> inputs,
        List<String> labels,
        Optional<BucketName> outputBucket,
        Optional<ObjectKey> outputKey,
        JobOptions options,
        Reuse reuse,
        List<PrefixInput> prefixes) {
      this(
          program,
          inputs,
          labels,
          outputBucket,
          outputKey,
          options,
          reuse,
          prefixes,
          Optional.empty());
    }

    /// Returns a copy with another sandbox. The server ignores its level, and grants trust only to
    /// administrators, so a client can use this only to give up trust.
    public JobRequest withSandbox(Optional<JobSandbox> other) {
      return new JobRequest(
          program,
          inputs,
          labels,
          outputBucket,
          outputKey,
          options.withSandbox(other),
          reuse,
          prefixes,
          owner,
          orphans);
    }

    /// Returns a copy with another owner.
    public JobRequest ownedBy(Optional<JobOwner> other) {
      return with(program, reuse, other, orphans);
    }

    /// Returns a copy with another rule for the outputs whose inputs are gone.
    public JobRequest with(Orphans other) {
      return with(program, reuse, owner, other);
    }

    /// Returns a copy with another program and another rule for earlier answers.
    public JobRequest with(Program otherProgram, Reuse otherReuse) {
      return with(otherProgram, otherReuse, owner, orphans);
    }

    private JobRequest with(
        Program otherProgram, Reuse otherReuse, Optional<JobOwner> otherOwner, Orphans rule) {
      return new JobRequest(
          otherProgram,
          inputs,
          labels,
          outputBucket,
          outputKey,
          options,
          otherReuse,
          prefixes,
          otherOwner,
          rule);
    }

    /// Makes a request with the default options, whose inputs are named one by one.
    public JobRequest(
        Program program,
        List<ObjectRef> inputs,
        List<String> labels,
        Optional<BucketName> outputBucket,
        Optional<ObjectKey> outputKey,
        Reuse reuse) {
      this(program, inputs, labels, outputBucket, outputKey, JobOptions.USUAL, reuse, List.of());
    }

    /// Makes a request with the default options, which may reuse an earlier answer.
    public JobRequest(
        Program program,
        List<ObjectRef> inputs,
        List<String> labels,
        Optional<BucketName> outputBucket,
        Optional<ObjectKey> outputKey) {
      this(program, inputs, labels, outputBucket, outputKey, Reuse.ALLOWED);
    }
  }

  /// What a job with `each` does about its owner's earlier outputs whose inputs are gone. An input
  /// is gone when the request would select it, by a prefix or a local folder, and does not have it.
  /// The notes that [#submit] returns name such outputs.
  ///
  /// @param prune whether they are deleted before the job begins
  /// @param localFolders the real paths of the local folders whose files are inputs, each with a
  ///   `/` at its end
  record Orphans(boolean prune, List<KeySelection> localFolders) {
    public static final Orphans KEEP = new Orphans(false, List.of());

    public Orphans {
      localFolders = List.copyOf(localFolders);
    }
  }

  /// All objects whose keys begin with `prefix`, in the order of their keys, as they are when the
  /// job is accepted. So a request stays small, however many objects there are.
  ///
  /// @param before how many of the inputs that are named one by one come first
  /// @param labelHead answers name each input by this and its key after it
  /// @param only a filter that the keys must also pass
  record PrefixInput(
      int before, BucketName bucket, String prefix, String labelHead, Optional<KeySelection> only) {
    /// Makes an input of all objects under the prefix.
    public PrefixInput(int before, BucketName bucket, String prefix, String labelHead) {
      this(before, bucket, prefix, labelHead, Optional.empty());
    }

    /// Whether an object with this name would be an input.
    public boolean selects(BucketName in, String key) {
      return bucket.equals(in)
          && key.startsWith(prefix)
          && only.map(it -> it.selects(key)).orElse(true);
    }
  }

  /// Returns the current progress of a job. Fails with NO_SUCH_JOB.
  JobProgress progress(JobId id);

  /// Waits until the job's revision is later than `revision`, or until `atMost` has passed.
  JobProgress await(JobId id, long revision, Duration atMost);

  /// Writes the answer to `sink` in order, each part as soon as it is there, and returns when the
  /// job has succeeded and all was written. Fails with JOB_FAILED, which has the job's failure, or
  /// with CANCELLED. When the answer consists of files, it fails with INVALID_ARGUMENT and says
  /// where they are.
  void output(JobId id, OutputStream sink);

  /// A page of the attempts of a job's tasks, also after the job has ended. Fails with NO_SUCH_JOB.
  ///
  /// @param from 0, or [JobHistory#next] of the page before
  JobHistory pieces(JobId id, int from);

  /// Lists the tasks that are running now, with their CPU and memory use. To read logs line by
  /// line, use [JobLogReader]. If `logs` asks for any output, the tasks of a cancelled job are
  /// listed until they have stopped. Fails with NO_SUCH_JOB.
  ///
  /// A server of release 0.5 or earlier reports only their nodes and times.
  default List<RunningTask> running(JobId id, LogRequest logs) {
    Map<TaskId, Integer> tries = new HashMap<>();
    List<RunningTask> running = new ArrayList<>();
    for (TaskAttempt one : JobHistory.whole(from -> pieces(id, from)).attempts()) {
      int attempt = tries.merge(one.task(), 1, Integer::sum);
      if (one.outcome() == TaskAttempt.Outcome.RUNNING && one.slot() != TaskAttempt.NO_SLOT) {
        running.add(
            new RunningTask(
                one.id(),
                one.task(),
                attempt,
                one.node(),
                "",
                one.elapsedMillis(),
                Optional.empty(),
                TaskLog.EMPTY));
      }
    }
    return running;
  }

  /// The CPU time and peak memory of the job's attempts that have ended. Fails with NO_SUCH_JOB.
  default ResourceUsage usage(JobId id) {
    return pieces(id, Integer.MAX_VALUE).usage();
  }

  /// Explains where a job's answer comes from. Fails with NO_SUCH_JOB.
  ///
  /// @param mostInputs how many inputs to name; each costs a look-up
  Explanation explain(JobId id, int mostInputs);

  /// Explains where a job's answer comes from, and leaves out the inputs before `firstInput`, which
  /// counts from 0.
  default Explanation explain(JobId id, int firstInput, int mostInputs) {
    Explanation all = explain(id, Math.clamp((long) firstInput + mostInputs, 0, Integer.MAX_VALUE));
    return new Explanation(
        all.job(),
        all.computed(),
        all.inputCount(),
        all.inputs().stream().skip(firstInput).toList(),
        all.ancestors(),
        all.inputFolder());
  }

  /// Runs the same job over the same versions once more, by itself ([JobRequest.Reuse#APART]); the
  /// answer is kept 7 days among the results. Fails with NO_SUCH_JOB, NO_SUCH_VERSION when an input
  /// was destroyed, NO_SUCH_PROGRAM when the program is gone.
  JobProgress again(JobId id);

  /// All jobs, newest first. The list holds them all in memory, and [#stream] does not.
  List<JobProgress> list();

  /// A page of the selected jobs, newest first.
  ///
  /// @param before the last job of the page before
  /// @param limit 1 to 1,000
  default Page<JobProgress> list(JobFilter filter, Optional<JobId> before, int limit) {
    return Page.first(
        list().stream()
            .filter(one -> filter.matches(one.job().spec(), one.job().state()))
            .filter(one -> before.isEmpty() || one.job().id().compareTo(before.get()) < 0),
        limit);
  }

  /// The selected jobs, newest first. The stream reads one page at a time.
  default Stream<JobProgress> stream(JobFilter filter) {
    return Page.stream(last -> list(filter, last.map(one -> one.job().id()), Limits.PAGE_ENTRIES));
  }

  /// How many jobs there are.
  ///
  /// @param owner the id of an account, for its jobs alone
  default JobCounts count(Optional<String> owner) {
    return JobCounts.count(stream(JobFilter.ofOwner(owner)).map(one -> one.job().state()));
  }

  /// Runs the tasks again that a failed job set aside; the others are kept. Fails with NO_SUCH_JOB;
  /// with PRECONDITION_FAILED when it has none, or has not failed.
  JobProgress retryFailed(JobId id);

  /// Stops a job: nothing of it is published. Does nothing when it has ended.
  JobProgress cancel(JobId id);

  /// The cores and memory that each running worker offers to commands.
  default List<Resources> capacity() {
    return List.of();
  }

  /// All programs that are not commands, as they are shown to people.
  List<InstructionInfo> instructions();

  /// Returns the instruction with this name. Fails with NO_SUCH_PROGRAM, whose message suggests the
  /// nearest name, or says why the plug-in was left out.
  InstructionInfo instruction(String name);
}

package dev.millrace.service.rules;

import dev.millrace.base.ErrorMessage;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Program;
import dev.millrace.model.StoredVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a rule does with its files, as its owner. Thread-safe.
sealed interface RuleAction permits AnalysisAction, EachAction, SummaryAction {
  /// How many files one job takes.
  int mostFiles();

  /// How many jobs of one rule may be under way.
  int mostJobs();

  /// Whether a file of this name is an input.
  boolean takes(ObjectKey key);

  /// Whether inputs can have companions.
  boolean hasSets();

  /// The path below the rule's folder that the output of a new input gets.
  String outputName(ObjectKey key);

  /// Whether an output is a folder of files.
  boolean writesFolders();

  /// Whether the folder of an output may get a file with this path.
  boolean mayWrite(String path);

  /// What its job runs for a file.
  Program program(TrackedFile file);

  /// Fails when no job would be accepted, whatever its files.
  void check();

  /// The versions of the stored code on which all outputs depend, if they follow its changes. The
  /// rule checks all its files again when this value changes.
  default Optional<String> software() {
    return Optional.empty();
  }

  /// Finds the companions and the output of a queued file. It stays queued if it needs a job.
  TrackedFile plan(TrackedFile file, StoredVersion current);

  /// Starts a job over files, unless the job exists.
  void submit(JobId id, List<TrackedFile> files);

  /// The files of an ended job that are at fault, each with the reason.
  Map<ObjectKey, ErrorMessage> failures(JobInfo job, List<TrackedFile> files);
}

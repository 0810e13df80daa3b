package dev.millrace.cli.show;

import dev.millrace.base.ErrorInfo;
import dev.millrace.client.Admin.Finding;
import dev.millrace.client.Explanation;
import dev.millrace.model.Bucket;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.JobFiles;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.Listed;
import dev.millrace.model.NodeInfo;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Remaining;
import dev.millrace.model.Shortfall;
import dev.millrace.model.TaskFailure;
import dev.millrace.model.VersionInfo;
import dev.millrace.model.image.ImageInfo;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts model objects to the JSON that `--json` prints. Scripts rely on the field names, so
/// fields can be added but not renamed.
public final class JsonViews {
  private JsonViews() {}

  public static Map<String, @Nullable Object> bucket(Bucket bucket) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("bucket", bucket.name().value());
    fields.put("policy", bucket.policy().toString());
    fields.put("created", time(bucket.createdMillis()));
    // Whether a write is rejected if it can't store all the copies that the policy requires.
    fields.put("fullWrites", bucket.fullWrites());
    return fields;
  }

  public static Map<String, @Nullable Object> ref(ObjectRef ref) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("bucket", ref.bucket().value());
    fields.put("key", ref.key().value());
    fields.put("version", ref.version().orElse(null));
    return fields;
  }

  public static Map<String, @Nullable Object> version(VersionInfo version) {
    var fields = ref(new ObjectRef(version.bucket(), version.key(), Optional.of(version.id())));
    fields.put("created", time(version.createdMillis()));
    switch (version) {
      case ObjectInfo stored -> {
        fields.put("deleteMarker", false);
        fields.put("sizeBytes", stored.sizeBytes());
        fields.put("etag", stored.etag());
        fields.put("metadata", stored.metadata());
        fields.put("producer", stored.producer().map(Object::toString).orElse(null));
        file(fields, stored.file());
        stored.shortfall().ifPresent(shortfall -> fields.put("shortfall", shortfall(shortfall)));
      }
      case DeleteMarker _ -> fields.put("deleteMarker", true);
    }
    return fields;
  }

  /// Describes why a version was stored with fewer copies than its target.
  private static Map<String, @Nullable Object> shortfall(Shortfall shortfall) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("copies", shortfall.copies());
    fields.put("target", shortfall.target());
    fields.put("reason", shortfall.reason());
    return fields;
  }

  private static void file(Map<String, @Nullable Object> fields, FileAttributes file) {
    fields.put("kind", Printable.word(file.kind()));
    fields.put("modified", file.modified().map(Object::toString).orElse(null));
    fields.put("mode", file.modeText().orElse(null));
    fields.put("sparse", file.sparse());
  }

  public static Map<String, @Nullable Object> listed(Listed listed) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("key", listed.key().value());
    fields.put("version", listed.version().toString());
    fields.put("current", listed.current());
    fields.put("deleteMarker", listed.deleteMarker());
    fields.put("sizeBytes", listed.sizeBytes());
    fields.put("etag", listed.etag());
    fields.put("created", time(listed.createdMillis()));
    if (!listed.deleteMarker()) {
      file(fields, listed.file());
    }
    return fields;
  }

  public static Map<String, @Nullable Object> job(JobProgress progress) {
    JobInfo job = progress.job();
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("id", job.id().toString());
    fields.put("program", job.spec().program().displayName());
    job.spec().owner().ifPresent(owner -> fields.put("owner", owner.name()));
    fields.put("priority", job.spec().options().priority().word());
    fields.put("state", Printable.word(job.state()));
    fields.put("created", time(job.createdMillis()));
    fields.put("ended", job.endedMillis() == 0 ? null : time(job.endedMillis()));
    fields.put("outputBucket", job.spec().outputBucket().value());
    fields.put("outputKey", job.spec().outputKey().value());
    fields.put("outputVersion", job.output().map(Object::toString).orElse(null));
    fields.put("outputFiles", job.files().map(JobFiles::count).orElse(null));
    fields.put("failure", job.failure().orElse(null));
    fields.put("errorInfo", errorInfo(job.errorInfo()));
    job.keptBytes().ifPresent(bytes -> fields.put("keptBytes", bytes));
    fields.put("failures", job.failures().stream().map(JsonViews::failure).toList());
    fields.put("stage", progress.stage());
    fields.put("reusedFrom", job.reusedFrom().map(Object::toString).orElse(null));
    fields.put("inputBytesDone", progress.inputBytesDone());
    fields.put("inputBytesTotal", progress.inputBytesTotal());
    fields.put("piecesDone", progress.piecesDone());
    fields.put("piecesFailed", progress.piecesFailed());
    fields.put("piecesTotal", progress.piecesTotal());
    fields.put("bytesPerSecond", progress.bytesPerSecond());
    fields.put("remainingMillis", progress.remaining().map(Remaining::millis).orElse(null));
    fields.put(
        "remainingLeastMillis", progress.remaining().map(Remaining::leastMillis).orElse(null));
    fields.put("remainingMostMillis", progress.remaining().map(Remaining::mostMillis).orElse(null));
    // Identifies a task that has read nothing for a minute.
    fields.put("stall", progress.stall().orElse(null));
    fields.put("outputBytes", progress.outputBytes());
    fields.put("notLimited", progress.notLimited());
    progress.job().sandboxLevel().ifPresent(level -> fields.put("sandboxLevel", level.label()));
    fields.put("notes", progress.notes());
    progress
        .volunteers()
        .ifPresent(work -> {
          fields.put("volunteerPieces", work.pieces());
          fields.put("uncheckedPieces", work.unchecked());
        });
    // How the job is distributed over the nodes.
    progress.spread().ifPresent(spread -> fields.putAll(WorkJsonViews.spread(spread)));
    return fields;
  }

  /// A job with its inputs.
  public static Map<String, @Nullable Object> job(
      JobProgress progress, List<Explanation.Input> inputs) {
    Map<String, @Nullable Object> fields = job(progress);
    fields.put("inputs", inputs.stream().map(input -> input.ref().toString()).toList());
    fields.put("labels", inputs.stream().map(Explanation.Input::label).toList());
    return fields;
  }

  private static Map<String, @Nullable Object> failure(TaskFailure failure) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("task", failure.task().toString());
    fields.put("attempt", failure.attempt());
    fields.put("node", failure.node().toString());
    fields.put("inputOffset", failure.inputOffset());
    fields.put("inputBytes", failure.inputBytes());
    fields.put("kind", Printable.word(failure.kind()));
    fields.put("message", failure.message());
    fields.put("log", failure.log());
    fields.put("errorInfo", errorInfo(failure.errorInfo()));
    return fields;
  }

  private static @Nullable Map<String, Object> errorInfo(Optional<ErrorInfo> info) {
    return info.<Map<String, Object>>map(
            it -> new TreeMap<>(Map.of("code", it.code(), "details", it.details())))
        .orElse(null);
  }

  public static Map<String, @Nullable Object> node(NodeInfo node) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("id", node.id().toString());
    fields.put("roles", node.roles());
    fields.put("state", node.state());
    fields.put("pid", node.pid());
    fields.put("host", node.host());
    fields.put("address", node.address());
    fields.put("slots", node.slots());
    fields.put("capacityBytes", node.disks().stream().mapToLong(DiskInfo::capacityBytes).sum());
    fields.put("freeBytes", node.disks().stream().mapToLong(DiskInfo::freeBytes).sum());
    fields.put("storedBytes", node.storedBytes());
    fields.put("chunks", node.chunks());
    fields.put("damagedChunks", node.damagedChunks());
    fields.put("disks", node.disks().stream().map(JsonViews::disk).toList());
    return fields;
  }

  public static Map<String, @Nullable Object> disk(DiskInfo disk) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("id", disk.id().toString());
    fields.put("path", disk.path());
    fields.put("capacityBytes", disk.capacityBytes());
    fields.put("freeBytes", disk.freeBytes());
    // The reserved space, which ordinary writes may not use.
    fields.put("headRoomBytes", disk.headRoomBytes());
    fields.put("writable", disk.writable());
    fields.put("absent", disk.absent());
    return fields;
  }

  /// Describes one check of the sandbox. `holds` says whether the check passed, and `needed` says
  /// whether programs are refused if it fails.
  public static Map<String, @Nullable Object> finding(Finding finding) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("name", finding.name());
    fields.put("holds", finding.holds());
    fields.put("needed", finding.needed());
    fields.put("detail", finding.detail());
    fields.put("remedy", finding.holds() ? null : finding.remedy());
    return fields;
  }

  /// Formats a time in UTC as ISO 8601.
  public static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }

  /// The identity and origin of a container image.
  public static Map<String, Object> image(ImageInfo image) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", image.id());
    fields.put("architecture", image.architecture());
    fields.put("references", image.references());
    fields.put("digests", image.digests());
    return fields;
  }
}

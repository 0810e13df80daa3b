package dev.millrace.cli.show;

import dev.millrace.base.ByteUnits;
import dev.millrace.client.Explanation;
import dev.millrace.model.JobInfo;
import dev.millrace.model.NodeId;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.Program;
import dev.millrace.model.Provenance;
import dev.millrace.model.image.ImageInfo;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Formats the provenance of a job's result (its program, job and inputs) as text or JSON.
///
/// A job may reuse an earlier job's result instead of computing it. `explanation.job()` is the job
/// that was asked about, and `explanation.computed()` is the job that did the work, which may be
/// the same one.
public final class ProvenanceViews {
  private ProvenanceViews() {}

  private static List<String> arguments(Program program) {
    return switch (program) {
      case Program.Instruction instruction -> instruction.arguments();
      case Program.Executable _ -> List.of(); // Part of the command.
    };
  }

  /// Returns the labelled lines that describe a result's program, its digest, its job and the nodes
  /// that ran it.
  public static Map<String, String> lines(Explanation explanation) {
    Map<String, String> lines = new LinkedHashMap<>();
    JobInfo computed = explanation.computed();
    lines.put("program", computed.spec().program().displayName());
    computed.provenance().ifPresent(recorded -> lines.put("digest", recorded.program().toString()));
    lines.put("job", explanation.job().id().toString());
    explanation.job().reusedFrom().ifPresent(origin -> lines.put("reused", "from job " + origin));
    List<NodeId> nodes = computed.provenance().map(Provenance::nodes).orElse(List.of());
    if (!nodes.isEmpty()) {
      lines.put("nodes", nodes.stream().map(NodeId::toString).collect(Collectors.joining(", ")));
    }
    return lines;
  }

  /// Passes a label and a value to `line` for each listed input, followed by a count of the
  /// remaining inputs.
  public static void inputs(Explanation explanation, BiConsumer<String, String> line) {
    explanation.inputs().forEach(input -> line.accept("input", text(input)));
    int more = explanation.inputCount() - explanation.inputs().size();
    if (more > 0) {
      line.accept(
          "", "… and " + Printable.count(more, "more input") + "; use --json to list them all");
    }
  }

  private static String text(Explanation.Input input) {
    return input.ref()
        + ", "
        + input.sizeBytes().map(ByteUnits::format).orElse("destroyed in the meantime")
        + (input.label().isEmpty() ? "" : ", as " + input.label());
  }

  /// When a job began, and how long it took.
  public static String times(JobInfo job, ZoneId zone) {
    return Printable.time(job.createdMillis(), zone)
        + (job.endedMillis() == 0
            ? ""
            : " to "
                + Printable.time(job.endedMillis(), zone)
                + ", "
                + Printable.duration(job.endedMillis() - job.createdMillis()));
  }

  /// Returns a result and its provenance as JSON.
  public static Map<String, @Nullable Object> toJson(
      ObjectInfo result, Explanation explanation, Optional<ImageInfo> image) {
    Map<String, @Nullable Object> fields = JsonViews.version(result);
    Map<String, @Nullable Object> provenance = toJson(explanation);
    image.ifPresent(it -> provenance.put("image", JsonViews.image(it)));
    fields.put("provenance", provenance);
    return fields;
  }

  /// Returns a result's provenance as JSON.
  public static Map<String, @Nullable Object> toJson(Explanation explanation) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    JobInfo computed = explanation.computed();
    Program program = computed.spec().program();
    Optional<Provenance> provenance = computed.provenance();
    fields.put("job", explanation.job().id().toString());
    fields.put("program", program.displayName());
    fields.put(
        "programDigest", provenance.map(recorded -> recorded.program().toString()).orElse(null));
    fields.put("arguments", arguments(program));
    fields.put("inputCount", explanation.inputCount());
    fields.put("inputs", explanation.inputs().stream().map(ProvenanceViews::input).toList());
    fields.put("nodes", provenance.map(Provenance::nodes).orElse(List.of()));
    fields.put("created", JsonViews.time(computed.createdMillis()));
    fields.put(
        "ended", computed.endedMillis() == 0 ? null : JsonViews.time(computed.endedMillis()));
    fields.put("computedBy", computed.id().toString());
    fields.put(
        "ancestors", explanation.ancestors().stream().map(ProvenanceViews::ancestor).toList());
    return fields;
  }

  private static Map<String, @Nullable Object> input(Explanation.Input input) {
    Map<String, @Nullable Object> fields = JsonViews.ref(input.ref());
    fields.put("label", input.label());
    fields.put("sizeBytes", input.sizeBytes().orElse(null));
    return fields;
  }

  private static Map<String, @Nullable Object> ancestor(Explanation.Ancestor ancestor) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("job", ancestor.job().toString());
    fields.put("whole", ancestor.whole());
    return fields;
  }
}

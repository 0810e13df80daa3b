package dev.millrace.console.jobs;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.serve.ResultName;
import dev.millrace.console.files.ChangePreview;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.Listing;
import dev.millrace.console.files.Picker;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.Overwrite;
import dev.millrace.model.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Where a job from the console stores its result, and which files it may replace there.
public final class JobOutput {
  private static final int LISTED_FILES = 100;

  /// The dialog that confirms “Replace”.
  ///
  /// @param form the fields of the job's form
  /// @param preview the fields of the [ChangePreview]
  public record Dialog(
      Map<String, List<String>> form, Map<String, String> preview, ChangePreview.Section files) {}

  private JobOutput() {}

  /// Returns the policy for a new job's output. With “Replace”, the job may replace only the files
  /// that the user has seen in a preview.
  ///
  /// @return absent if it has responded with that preview, in which case no job must be started
  static Optional<Overwrite> confirm(ConsoleRequest request, Location output, boolean makesFiles) {
    if (!request.form().checked("replace")) {
      return Optional.of(Overwrite.of(Overwrite.Mode.NEVER));
    }
    var preview = new ChangePreview(request);
    List<ChangePreview.Section> sections = List.of(existing(request, output, makesFiles));
    if (sections.getFirst().count() == 0 || preview.covers(sections)) {
      return Optional.of(
          new Overwrite(Overwrite.Mode.UNCHANGED, preview.cutoff(), Optional.empty()));
    }
    Map<String, String> fields = preview.dialogFields(sections, Map.of());
    request.dialog(
        "jobs/replace",
        new Dialog(request.form().without(fields.keySet()), fields, sections.getFirst()));
    return Optional.empty();
  }

  private static ChangePreview.Section existing(
      ConsoleRequest request, Location output, boolean makesFiles) {
    String prefix = makesFiles && !output.isFolder() ? output.path() + "/" : output.path();
    ListRequest all = ListRequest.all(output.bucket(), prefix);
    List<String> names = new ArrayList<>();
    long count = 0;
    Optional<ListRequest> next = Optional.of(makesFiles ? all : all.limitedTo(1));
    while (next.isPresent()) {
      ListPage page = request.files().list(next.get());
      for (Listed file : page.entries()) {
        boolean affected = makesFiles ? !file.folderMarker() : file.key().value().equals(prefix);
        if (affected && ++count <= LISTED_FILES) {
          names.add(Text.printable(output.bucket() + "/" + file.key()));
        }
      }
      next = makesFiles ? page.next().map(all::from) : Optional.empty();
    }
    return new ChangePreview.Section("Existing files", count, names);
  }

  /// Submits a job with an overwrite policy, and returns the address of its page. Until an upgrade
  /// from release 0.6 is finished, the cluster can't enforce a policy, and the job runs without
  /// one.
  ///
  /// @param job creates the request from the policy
  static String submit(
      ConsoleRequest request, Overwrite policy, Function<Overwrite, JobRequest> job) {
    try {
      return JobPages.url(request.jobs().submit(job.apply(policy)).job().id());
    } catch (MillraceException e) {
      // A balancer of release 0.6 rejects the request as invalid. A request that really is invalid
      // fails again in the same way.
      if (e.code() != ErrorCode.UNSUPPORTED && e.code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      return JobPages.url(request.jobs().submit(job.apply(Overwrite.ALWAYS)).job().id());
    }
  }

  /// The folder that was picked with the field `name`, or the whole path in the field `output`.
  /// Absent for a result that stays with its job.
  static Optional<Location> of(
      ConsoleRequest request, Program program, List<Location> inputs, boolean makesFiles) {
    Form form = request.form();
    Optional<Location> output =
        form.checked("save")
            ? Optional.of(picked(request, program, inputs, makesFiles))
            : form.optional("output").map(Location::parse);
    if (makesFiles && output.filter(it -> !it.path().isEmpty()).isEmpty()) {
      throw invalid("result: it consists of files: check 'Save the result to Files'");
    }
    output.ifPresent(it -> check(request, it, inputs, makesFiles));
    return output;
  }

  private static Location picked(
      ConsoleRequest request, Program program, List<Location> inputs, boolean makesFiles) {
    Folder folder = Picker.target(request);
    String input =
        KeyPaths.name(
            inputs.size() == 1
                ? inputs.getFirst().toString()
                : KeyPaths.commonParent(inputs.stream().map(Location::toString)));
    String name =
        request
            .form()
            .optional("name")
            .orElse(makesFiles ? input + " results" : ResultName.of(program, input));
    return new Location(folder.bucket(), folder.child(name) + (makesFiles ? "/" : ""));
  }

  private static void check(
      ConsoleRequest request, Location output, List<Location> inputs, boolean makesFiles) {
    String what = "result '" + Text.printable(output.toString()) + "'";
    if (!makesFiles && output.isFolder()) {
      throw invalid(what + ": that is a folder, and the result is one file: add a name");
    }
    if (inputs.contains(output)) {
      throw invalid(what + ": that is also the input: choose another name");
    }
    String path = makesFiles && !output.isFolder() ? output.path() + "/" : output.path();
    if (!request.form().checked("replace")
        && Listing.exists(request.files(), output.bucket(), path)) {
      throw invalid(
          what
              + ": it exists already: choose another name, or check 'Replace existing files with this name'");
    }
  }
}

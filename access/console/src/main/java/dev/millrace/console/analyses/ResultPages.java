package dev.millrace.console.analyses;

import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.run.Analyses;
import dev.millrace.analysis.run.Recordings;
import dev.millrace.client.Files;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AnalysisOperations.Analysis;
import dev.millrace.client.serve.VersionResponse;
import dev.millrace.console.files.Folder;
import dev.millrace.console.frame.Crumb;
import dev.millrace.console.frame.Formats;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Visit;
import dev.millrace.model.ListRequest;
import dev.millrace.model.ObjectRef;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The page of one result.
public final class ResultPages {
  private static final int MOST_EXPORTS = 50;

  /// The page.
  ///
  /// @param exports the names of the files in the folder
  /// @param data the main file of the recording, unless the result was only copied here
  /// @param personIndex whose charts are shown
  public record View(
      ResultFolder folder,
      Report report,
      long analysedMillis,
      List<String> exports,
      Optional<ObjectRef> data,
      boolean mayDelete,
      int personIndex,
      Events events) {
    /// The folder of the recording, or else that of the result.
    public Folder place() {
      return data.map(file -> Folder.containing(file.bucket(), file.key().value()))
          .orElseGet(() -> Folder.containing(folder.bucket(), folder.path().value()));
    }

    public String fileName() {
      return data.map(file -> Folder.nameOf(file.key())).orElse(report.file());
    }

    /// The bucket, the folders and the file.
    public String path() {
      return place().bucket() + "/" + place().prefix() + fileName();
    }

    public List<String> reasons() {
      return Summaries.of(report, person()).reasons();
    }

    public boolean outdated() {
      return Summaries.isOutdated(report);
    }

    public Optional<Report.Person> person() {
      return report.persons().stream().skip(personIndex).findFirst();
    }

    public List<ChartGroup> groups() {
      return ChartGroup.of(report, person());
    }

    public Timeline timeline() {
      return Timeline.of(report.start());
    }

    public boolean has(String file) {
      return exports.contains(file);
    }

    public List<Crumb> crumbs() {
      return List.of(
          new Crumb("Analyses", ListPages.home(folder.bucket())),
          new Crumb(place().name(), ListPages.url(place(), "")));
    }

    /// The second sentence of the page: the number of beats, or the sign with the longest gaps.
    public String remark(Formats formats) {
      if (report.ecg().isPresent()) {
        return "The ECG has " + formats.count(report.ecg().get().beats(), "beat") + ".";
      }
      return person().filter(_ -> report.persons().size() == 1).stream()
          .flatMap(person -> person.signs().entrySet().stream())
          .filter(sign -> sign.getValue().gaps() > 0)
          .max(Map.Entry.comparingByValue(Comparator.comparingDouble(Report.Sign::gapSeconds)))
          .map(sign ->
              sign.getKey()
                  + " has no value for "
                  + Figures.duration(sign.getValue().gapSeconds())
                  + ".")
          .orElse("");
    }
  }

  private ResultPages() {}

  static void addTo(Routes routes) {
    routes.get("/analyses/{bucket}/result", ResultPages::result);
    routes.get("/analyses/{bucket}/download", ResultPages::download);
  }

  /// Sends a file of a result under a name that says whose it is.
  private static void download(Visit visit) {
    ResultFolder folder = ResultFolder.of(visit);
    String file = visit.query().required("file");
    String recording =
        data(analysis(visit, folder))
            .map(data -> data.bucket() + "/" + data.key())
            .orElse(folder.bucket() + "/" + folder.path());
    String name = (Recordings.nameOf(recording) + "/" + file).replace('/', '_');
    new VersionResponse(visit.exchange())
        .named(name)
        .send(visit.millrace().files(), folder.ref(file));
  }

  /// A local file that was analysed lies in a bucket of Millrace's own, under a name that says
  /// nothing.
  private static Optional<ObjectRef> data(Optional<Analysis> analysis) {
    return analysis
        .map(one -> one.inputs().getFirst())
        .filter(input -> !input.bucket().system())
        .map(input -> ObjectRef.current(input.bucket(), input.key()));
  }

  private static Optional<Analysis> analysis(Visit visit, ResultFolder folder) {
    return new Analyses(visit.millrace())
        .list(folder.bucket() + "/" + folder.path()).stream()
            .filter(one -> one.path().equals(folder.path()))
            .findAny();
  }

  private static void result(Visit visit) {
    ResultFolder folder = ResultFolder.of(visit);
    Files files = visit.millrace().files();
    Report report = folder.report(files);
    Optional<Analysis> analysis = analysis(visit, folder);
    var listing =
        new ListRequest(
            folder.bucket(), folder.prefix(), "/", false, Optional.empty(), MOST_EXPORTS);
    int lastPerson = Math.max(0, report.persons().size() - 1);
    int index = Math.clamp(visit.query().number("person").orElse(0L), 0, lastPerson);
    String person = report.persons().isEmpty() ? "" : report.persons().get(index).name();
    List<String> exports =
        files.list(listing).entries().stream().map(file -> Folder.nameOf(file.key())).toList();
    visit.page(
        "analyses/result",
        new View(
            folder,
            report,
            files.stat(folder.ref(Report.FILE)).createdMillis(),
            exports,
            data(analysis),
            analysis.isPresent()
                && visit.caller().may(Right.DELETE, folder.bucket(), folder.prefix()),
            index,
            Events.of(files, folder, exports, report, person)));
  }
}

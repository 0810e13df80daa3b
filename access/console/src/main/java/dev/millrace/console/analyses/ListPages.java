package dev.millrace.console.analyses;

import dev.millrace.client.access.Right;
import dev.millrace.console.analyses.RecordingRow.State;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.FolderPages;
import dev.millrace.console.frame.Crumb;
import dev.millrace.console.frame.Formats;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.console.frame.Visit;
import dev.millrace.model.BucketName;
import java.util.List;

/// The list of recordings and their states.
public final class ListPages {
  /// The page.
  ///
  /// @param roots the folders at which the person's files begin
  /// @param after where this page of the list begins, or empty
  /// @param byPerson whether tables are listed under the persons that their columns name
  public record View(
      Folder folder, List<Folder> roots, RecordingList page, String after, boolean byPerson) {
    public String title(Formats formats) {
      return roots.contains(folder) ? "Analyses" : formats.name(folder.name());
    }

    public List<Crumb> crumbs() {
      return roots.contains(folder)
          ? List.of()
          : List.of(new Crumb("Analyses", home(folder.bucket())));
    }

    /// This page at another position.
    public String url(String position) {
      return url(position, byPerson);
    }

    public String url(String position, boolean persons) {
      return Url.of(ListPages.url(folder, ""), "after", position, "by", persons ? "person" : "");
    }

    public List<RecordingGroup> groups() {
      return RecordingGroup.of(folder, page.recordings(), byPerson);
    }

    public boolean namesPersons() {
      return page.recordings().stream().anyMatch(row -> !row.persons().isEmpty());
    }

    public long unfinished() {
      return count(State.WAITING) + count(State.RUNNING);
    }

    /// The first sentence.
    public String summary(Formats formats) {
      boolean complete = after.isEmpty() && page.next().isEmpty();
      if (page.recordings().isEmpty()) {
        return complete ? "No recordings yet" : "No recordings on this page";
      }
      return formats.number(count(State.DONE))
          + " of "
          + formats.count(page.recordings().size(), "recording")
          + (complete ? "" : " on this page")
          + " analysed."
          + (unfinished() > 0 ? " " + unfinished() + " under way." : "")
          + (count(State.FAILED) > 0 ? " " + count(State.FAILED) + " failed." : "");
    }

    private long count(State state) {
      return page.recordings().stream().filter(row -> row.state() == state).count();
    }
  }

  private ListPages() {}

  /// Adds all routes of this package.
  public static void addTo(Routes routes) {
    routes.get("/analyses", ListPages::first);
    routes.get("/analyses/{bucket}", ListPages::list);
    StartPages.addTo(routes);
    ResultPages.addTo(routes);
    ChartData.addTo(routes);
    Deletions.addTo(routes);
  }

  /// The address of an action on the recordings of a folder, such as `/confirm`.
  public static String url(Folder folder, String action) {
    return Url.of("/analyses/" + folder.bucket() + action, "folder", folder.prefix());
  }

  /// The address of the first list that the person may see, in this bucket if possible.
  static String home(BucketName bucket) {
    return Url.of("/analyses", "bucket", bucket);
  }

  private static void first(Visit visit) {
    String wanted = visit.query().optional("bucket").orElse(visit.caller().name());
    List<Folder> roots = roots(visit);
    visit.redirect(
        roots.stream()
            .filter(root -> root.bucket().value().equals(wanted))
            .findFirst()
            .or(() -> roots.stream().findFirst())
            .map(root -> url(root, ""))
            .orElse("/files"));
  }

  private static List<Folder> roots(Visit visit) {
    return FolderPages.rootsOf(visit).stream()
        .filter(root -> root.allows(visit.caller(), Right.READ))
        .toList();
  }

  private static void list(Visit visit) {
    Folder folder = Folder.of(visit);
    String after = visit.query().text("after");
    RecordingList page = RecordingList.of(visit.millrace(), folder, after);
    visit.page(
        "analyses/list",
        new View(folder, roots(visit), page, after, visit.query().text("by").equals("person")));
  }
}

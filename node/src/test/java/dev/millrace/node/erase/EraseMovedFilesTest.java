package dev.millrace.node.erase;

import static dev.millrace.node.erase.Erasing.dryRun;
import static dev.millrace.node.erase.Erasing.erase;
import static dev.millrace.node.erase.Erasing.holding;
import static dev.millrace.node.erase.Erasing.move;
import static dev.millrace.node.erase.Erasing.names;
import static dev.millrace.node.erase.Erasing.scope;
import static dev.millrace.node.fixture.Lab.assertFails;
import static dev.millrace.node.fixture.Lab.put;
import static dev.millrace.node.fixture.Lab.ref;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.client.access.Role;
import dev.millrace.client.operation.EraseOperations.Erase;
import dev.millrace.client.operation.EraseOperations.Erasure;
import dev.millrace.client.operation.EraseOperations.Group;
import dev.millrace.client.operation.EraseOperations.Remain;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.catalog.MoveRecord;
import dev.millrace.node.EmbeddedNode;
import dev.millrace.node.console.ConsoleNode;
import dev.millrace.node.console.ConsoleUser;
import dev.millrace.node.fixture.Lab;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// An erasure knows a file across its names, and leaves alone what has only had the same name. Each
/// test has a folder and markers of its own.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EraseMovedFilesTest {
  private static final Program SORT = new Program.Instruction("sort", List.of());
  private static final Program SORT_EACH = SORT.with(ProgramSettings.NONE.withEach(true));

  private ConsoleNode console;
  private EmbeddedNode node;

  @BeforeAll
  void start(@TempDir Path home) {
    console = new ConsoleNode(home);
    node = console.node();
    node.files().createBucket(Lab.LAB, Optional.empty());
    node.files().objects().createBucket(new BucketName("plain"), BucketSettings.UNVERSIONED);
  }

  @AfterAll
  void stop() {
    console.close();
  }

  @Test
  void whatWasMovedAwayStaysWithItsResultsUntilItIsErasedByItsNewName() {
    put(node, "lab/1/bed/ecg", "ADAMS1 early\n");
    put(node, "lab/1/bed/ecg", "ADAMS1 late\n");
    put(node, "lab/1/other", "OTHER1\n");
    run(SORT_EACH, "lab/1/out", "lab/1/bed/ecg", "lab/1/other");
    move(node, "lab/1/bed/", "lab/1/waiting/");
    move(node, "lab/1/waiting/", "lab/1/adams/");
    move(node, "lab/1/out/", "lab/1/results/");
    assertThat(assertFails(ErrorCode.NO_SUCH_KEY, () -> dryRun(node, "lab/1/bed/")))
        .contains("was moved to lab/1/waiting/ecg");
    put(node, "lab/1/bed/ecg", "BAKER1\n");

    Erasure baker = erase(node, "lab/1/bed/", Group.OWN);
    assertThat(baker.complete()).isTrue();
    assertThat(baker.remains()).extracting(Remain::kind).contains("moved");
    assertThat(holding(node, "BAKER1")).isEmpty();
    assertThat(holding(node, "ADAMS1")).hasSize(3);

    assertThat(erase(node, "lab/1/adams/", Group.OWN).complete()).isTrue();
    assertThat(holding(node, "ADAMS1")).isEmpty();
    assertThat(holding(node, "OTHER1")).hasSize(2);
    assertThat(MoveRecord.movesFrom(node.catalog()::query, scope("lab/1/")))
        .extracting(it -> it.from().path())
        .containsExactly("1/out/1/other");
  }

  @Test
  void theResultOfAVersionThatWasGoneBeforeTheMoveIsListedApart() {
    put(node, "plain/2/bed", "ADAMS2 early\n");
    run(SORT, "plain/2/early", "plain/2/bed");
    put(node, "plain/2/bed", "ADAMS2 late\n");
    move(node, "plain/2/bed", "plain/2/adams");
    put(node, "plain/2/bed", "BAKER2\n");
    for (String name : List.of("plain/2/bed", "plain/2/adams")) {
      assertThat(names(erase(node, name, Group.OWN).apart())).containsExactly("plain/2/early");
    }
  }

  @Test
  void aFileThatMvTookFromTheSameInboxStaysWithAll() {
    ObjectRef adams = put(node, "plain/8/inbox", "ADAMS8\n").ref();
    run(SORT, "plain/8/result", "plain/8/inbox");
    node.files().move(adams, adams.bucket(), ref("plain/8/adams").key());
    put(node, "plain/8/inbox", "BAKER8\n");
    move(node, "plain/8/inbox", "plain/8/baker");
    assertThat(erase(node, "plain/8/baker", Group.POSSIBLE).complete()).isTrue();
    assertThat(holding(node, "ADAMS8")).containsExactly("plain/8/adams", "plain/8/result");
  }

  @Test
  void theRecordOfMvLeadsToEarlierVersionsWhenItsCopyIsGone() {
    put(node, "lab/3/inbox", "ADAMS3 early\n");
    node.files()
        .move(
            put(node, "lab/3/inbox", "ADAMS3 late\n").ref(),
            scope("plain/").bucket(),
            ref("plain/3").key());
    put(node, "plain/3", "ADAMS3 corrected\n");
    assertThat(erase(node, "plain/3", Group.OWN).complete()).isTrue();
    assertThat(holding(node, "ADAMS3")).isEmpty();
  }

  @Test
  void aFileThatIsMovedInAfterTheDryRunStays() {
    put(node, "lab/4/waiting", "BAKER4\n");
    put(node, "lab/4/bed/a", "ADAMS4\n");
    long until = dryRun(node, "lab/4/bed/").storedUntilMillis();
    while (Clock.system().currentMillis() <= until) {
      Thread.onSpinWait();
    }
    move(node, "lab/4/waiting", "lab/4/bed/b");
    node.erase(
        new Erase(
            scope("lab/4/bed/"), Group.OWN, List.of(), false, Optional.of(until), Optional.empty()),
        () -> {});
    assertThat(holding(node, "ADAMS4")).isEmpty();
    assertThat(holding(node, "BAKER4")).containsExactly("lab/4/bed/b");
  }

  @Test
  void aLiveFileThatWasRenamedByCopyingIsListedApartWithItsHistory() {
    put(node, "lab/5/bed/ecg", "ADAMS5 early\n");
    put(node, "lab/5/bed/ecg", "ADAMS5 late\n");
    run(SORT, "lab/5/result", "lab/5/bed/ecg");
    Erasing.rename(node, "lab/5/bed/ecg", "lab/5/bed/ecg2");
    Erasing.rename(node, "lab/5/bed/ecg2", "lab/5/adams");
    List<String> adams = holding(node, "ADAMS5");
    for (String next : List.of("BAKER5", "CLARK5")) {
      put(node, "lab/5/bed/ecg", next);
      assertThat(names(erase(node, "lab/5/bed/", Group.OWN).apart()))
          .containsExactlyInAnyOrderElementsOf(adams);
      assertThat(holding(node, next)).isEmpty();
    }
    erase(node, "lab/5/bed/", Group.POSSIBLE, "lab/5/adams");
    assertThat(holding(node, "ADAMS5")).contains("lab/5/adams", "lab/5/bed/ecg");

    move(node, "lab/5/adams", "lab/5/discharged");
    assertThat(erase(node, "lab/5/bed/", Group.POSSIBLE).complete()).isTrue();
    assertThat(holding(node, "ADAMS5")).isEmpty();
  }

  @Test
  void theConsoleShowsLiveFilesUnderOtherNamesFirstAndCanSpareThem() {
    put(node, "lab/6/leaflet & form", "LEAFLET6");
    put(node, "lab/6/bed/ecg", "ADAMS6");
    node.files().copy(ref("lab/6/leaflet & form"), Lab.LAB, ref("lab/6/bed/leaflet").key());
    node.files().copy(ref("lab/6/bed/ecg"), Lab.LAB, ref("lab/6/study").key());
    ConsoleUser administrator = console.add("adam", Role.ADMINISTRATOR);

    var form = administrator.post("/files/lab/erase-dialog", "subfolder", "6/bed/").one("form");
    assertThat(form.select("h3").eachText().getFirst()).contains("Current files", "(2)");
    assertThat(form.select("input[aria-label$=study]").remove()).hasSize(1);
    assertThat(administrator.submit(form).text()).contains("leaflet & form, which was left out");
    assertThat(holding(node, "LEAFLET6")).containsExactly("lab/6/leaflet & form");
    assertThat(holding(node, "ADAMS6")).isEmpty();
  }

  @Test
  void anErasureFromTheTrashWarnsOfTheCurrentFileOfThatName() {
    node.files().delete(Lab.LAB, put(node, "lab/reused/ecg", "FIRST IN BED").key());
    ConsoleUser administrator = console.add("tara", Role.ADMINISTRATOR);
    String field =
        administrator.get("/files/lab?deleted=1").one("#listing input[type=hidden]").attr("name");
    String dialog = "/files/lab/erase-dialog";
    assertThat(administrator.post(dialog, field, "on", "file", "reused/ecg").text())
        .contains("Will be erased")
        .doesNotContain("name is in use");

    put(node, "lab/reused/ecg", "NEXT IN BED");
    assertThat(administrator.post(dialog, field, "on", "file", "reused/ecg").text())
        .contains("name is in use");
    assertThat(administrator.post(dialog, field, "on", "subfolder", "reused/").text())
        .contains("name is in use");
  }

  @Test
  void theInputOfAnErasedOutputIsNamedAndNeverDestroyed() {
    put(node, "lab/7/in/adams", "ADAMS7\n");
    put(node, "lab/7/in/baker", "BAKER7\n");
    run(SORT_EACH, "lab/7/out", "lab/7/in/adams", "lab/7/in/baker");
    move(node, "lab/7/in/", "lab/7/done/");
    Erasure erasure = erase(node, "lab/7/out/7/in/adams", Group.OWN);
    assertThat(names(erasure.inputs())).containsExactly("lab/7/done/adams");
    assertThat(erasure.complete()).isFalse();
    assertThat(holding(node, "ADAMS7")).containsExactly("lab/7/done/adams");
  }

  private void run(Program program, String output, String... inputs) {
    Erasing.run(node, program, output, inputs);
  }
}

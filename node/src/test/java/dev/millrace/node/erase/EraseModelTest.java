package dev.millrace.node.erase;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.balancer.JobCleanup;
import dev.millrace.base.Clock;
import dev.millrace.base.Id128;
import dev.millrace.client.operation.BackupOperations;
import dev.millrace.client.operation.BackupOperations.StartBackupTask;
import dev.millrace.client.operation.EraseOperations.Erasure;
import dev.millrace.client.operation.EraseOperations.Group;
import dev.millrace.client.operation.MoveOperations;
import dev.millrace.client.operation.SnapshotFileOperations.GetFiles;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.Stored;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Precondition;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.catalog.SourceRecords;
import dev.millrace.node.EmbeddedNode;
import dev.millrace.node.fixture.Lab;
import dev.millrace.records.Records;
import dev.millrace.records.UncheckedVersionLookup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An erasure takes all that derives from a file, and nothing else, after any history of jobs,
/// copies, losses, expired records and `backup get`. Many results of different patients are equal.
@Tag("slow")
final class EraseModelTest {
  private static final List<String> PATIENTS = List.of("adams", "baker", "clark");
  private static final Program SORT = new Program.Instruction("sort", List.of());
  private static final Program SAME = new Program.Instruction("grep", List.of("same"));

  /// The patients from whom each file derives.
  private final Map<String, Set<String>> model = new TreeMap<>();

  private final List<String> story = new ArrayList<>();
  private Map<String, Set<String>> saved = Map.of();
  private Lab lab;
  private EmbeddedNode node;
  private String target;

  @BeforeEach
  void open(@TempDir Path temp) {
    lab = new Lab(temp.resolve("home"));
    node = lab.node();
    target =
        node.call(
                BackupOperations.ADD_TARGET,
                new BackupOperations.AddTarget(
                    temp.resolve("usb").toString(), Map.of(), Optional.empty()))
            .target();
    for (String patient : PATIENTS) {
      Lab.put(node, "lab/" + patient, recording(patient));
      model.put("lab/" + patient, Set.of(patient));
    }
    each(SAME, "lab/out", List.copyOf(model.keySet()));
    snapshot();
  }

  private static String recording(String patient) {
    return "same ".repeat(20) + "\nof " + patient + "\n";
  }

  @AfterEach
  void close() {
    lab.close();
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("millrace.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anErasureTakesWhatDerivesAndNothingElse(long seed) {
    var random = new Random(new SplittableRandom(seed).nextLong());
    for (int step = 0; step < 30; step++) {
      step(random, "lab/s" + step);
    }
    for (String patient : PATIENTS) {
      var erasure =
          Erasing.erase(
              node, "lab/" + patient, random.nextBoolean() ? Group.MIXED : Group.POSSIBLE);
      Stream.of(model, saved).forEach(files -> files.values().removeIf(it -> it.contains(patient)));
      get("lab/after-" + patient + "/");
      assertThat(Erasing.holding(node, "").stream().filter(it -> it.startsWith("lab/")))
          .as("seed %s, %s: %s%n%s", seed, patient, story, erasure.apart())
          .hasSameElementsAs(model.keySet());
      assertThat(erasure.complete()).as("%s", erasure).isTrue();
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void whatTheRecordsOfAnEarlierReleaseDoNotProveIsNamedAndStays(long seed) {
    var random = new Random(new SplittableRandom(~seed).nextLong());
    PATIENTS.forEach(it -> copyInParts("lab/out/" + it, "lab/parts-" + it));
    for (int step = 0; step < 20; step++) {
      step(random, "lab/s" + step);
    }
    for (String kind : List.of(SourceRecords.OF_COPY, SourceRecords.OF_JOB)) {
      for (var record : CatalogQuery.ListRecords.all(node.catalog()::query, kind, "").toList()) {
        var old = SourceRecords.beforeFormat11(SourceRecords.decode(record.value()));
        new Records(node.catalog())
            .change(RecordChange.put(kind, record.key(), SourceRecords.encode(old)));
      }
    }

    List<String> named = untraced(Erasing.erase(node, "lab/adams", Group.POSSIBLE));
    model
        .entrySet()
        .removeIf(it -> it.getValue().contains("adams") && !named.contains(it.getKey()));
    assertThat(Erasing.holding(node, "").stream().filter(it -> it.startsWith("lab/")))
        .as("seed %s: %s", seed, story)
        .hasSameElementsAs(model.keySet());
  }

  @Test
  void theResultOfAnEqualInputThatIsGoneIsNamedAndStays() {
    Lab.put(node, "lab/twin", recording("adams"));
    copy("lab/adams", "lab/copy");
    Erasing.run(node, SORT, "lab/of-twin", "lab/twin");
    Erasing.run(node, SORT, "lab/of-copy", "lab/copy");
    lose(List.of("lab/twin", "lab/copy"));

    for (Group upTo : List.of(Group.OWN, Group.POSSIBLE)) {
      var erasure = Erasing.erase(node, "lab/adams", upTo);
      assertThat(Erasing.holding(node, "of adams"))
          .containsExactly("lab/of-twin")
          .isEqualTo(untraced(erasure));
      assertThat(erasure.complete()).isFalse();
    }
    Erasing.erase(node, "lab/of-twin", Group.OWN);
    assertThat(Erasing.erase(node, "lab/adams", Group.POSSIBLE).complete()).isTrue();
  }

  @Test
  void anUploadTakesEqualUploadsButNoResultsOfOtherFiles() {
    String result = Lab.get(node, Lab.ref("lab/out/baker"));
    List.of("lab/upload", "lab/again").forEach(name -> Lab.put(node, name, result));

    assertThat(untraced(Erasing.erase(node, "lab/upload", Group.POSSIBLE)))
        .contains("lab/out/baker");
    assertThat(Erasing.holding(node, "same")).hasSameElementsAs(model.keySet());
  }

  private static List<String> untraced(Erasure erasure) {
    return erasure.remains().stream()
        .filter(it -> it.kind().equals("untraced"))
        .map(it -> it.what().split("[@,]", 2)[0])
        .toList();
  }

  @Test
  void aResultWithUnknownInputsIsNamedAndNeverDestroyed() {
    Stored stored =
        new UncheckedVersionLookup(node.catalog())
            .find(Lab.ref("lab/out/baker"))
            .orElseThrow()
            .stored();
    var id = new Id128(1, 2);
    node.catalog()
        .execute(
            new CatalogCommand.CommitVersion(
                Lab.LAB,
                new ObjectKey("orphan"),
                new VersionId(new Id128(3, 4)),
                Stored.plain(
                    stored.sizeBytes(),
                    stored.etag(),
                    stored.content(),
                    stored.key(),
                    Optional.of(new JobId(id))),
                new Precondition.None()));
    var erasure = Erasing.erase(node, "lab/adams", Group.POSSIBLE);
    assertThat(erasure.complete()).isFalse();
    assertThat(erasure.remains().getFirst().what()).contains("lab/orphan", "backup get");
    assertThat(Erasing.holding(node, "same")).contains("lab/orphan");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "lab/out/adams",
        "lab/adams-1 lab/adams-2",
        "lab/out/adams lab/out/baker",
        "lab/adams-3 lab/baker-3"
      })
  void equalResultsStayApartWhenTheirBytesAreCopied(String lost) {
    for (String patient : PATIENTS) {
      noteCopy("lab/out/" + patient, "lab/" + patient + "-1");
      noteCopy("lab/" + patient + "-1", "lab/" + patient + "-2");
      copyInParts("lab/out/" + patient, "lab/" + patient + "-3");
      copy("lab/" + patient + "-3", "lab/" + patient + "-4");
    }
    snapshot();
    lose(Stream.of(lost.split(" ")).filter(it -> !it.isEmpty()).toList());

    assertThat(Erasing.erase(node, "lab/adams", Group.POSSIBLE).complete()).isTrue();
    Stream.of(model, saved).forEach(files -> files.values().removeIf(it -> it.contains("adams")));
    get("lab/after/");
    assertThat(Erasing.holding(node, "same same").stream().filter(it -> it.startsWith("lab/")))
        .hasSameElementsAs(model.keySet());
  }

  private void step(Random random, String name) {
    List<String> files = new ArrayList<>(model.keySet());
    Collections.shuffle(files, random);
    String one = files.getFirst();
    List<String> two = files.subList(0, 2);
    int kind = random.nextInt(12);
    story.add(kind + " " + name + " " + two);
    switch (kind) {
      case 0, 1 -> each(kind == 0 ? SORT : SAME, name, two);
      case 2 -> {
        Erasing.run(node, SORT, name, two.toArray(String[]::new));
        model.put(name, patients(two));
      }
      case 3, 9 -> copy(one, name);
      case 4 -> noteCopy(one, name);
      case 10, 11 -> copyInParts(one, name);
      case 5 -> snapshot();
      case 6 -> get(name + "/");
      default -> lose(kind == 7 ? files.subList(0, files.size() / 2) : files);
    }
  }

  private Set<String> patients(List<String> files) {
    return files.stream()
        .flatMap(it -> Objects.requireNonNull(model.get(it)).stream())
        .collect(Collectors.toSet());
  }

  private void each(Program program, String folder, List<String> inputs) {
    Erasing.run(
        node,
        program.with(ProgramSettings.NONE.withEach(true)),
        folder,
        inputs.toArray(String[]::new));
    inputs.forEach(it -> model.put(folder + "/" + Lab.ref(it).key(), patients(List.of(it))));
  }

  private void copy(String from, String to) {
    node.files().copy(Lab.ref(from), Lab.LAB, Lab.ref(to).key());
    model.put(to, patients(List.of(from)));
  }

  private void copyInParts(String from, String to) {
    Erasing.copyInParts(node, from, to);
    model.put(to, patients(List.of(from)));
  }

  /// Copies as a mount does.
  private void noteCopy(String from, String to) {
    String text = Lab.get(node, Lab.ref(from));
    node.call(
        MoveOperations.NOTE_COPY,
        new MoveOperations.Copied(Lab.put(node, to, text).ref(), List.of(Lab.ref(from))));
    model.put(to, patients(List.of(from)));
  }

  /// Destroys files but for the recordings, and lets the unused records of jobs expire.
  private void lose(List<String> files) {
    for (String file : files) {
      if (!PATIENTS.contains(Lab.ref(file).key().value())) {
        node.files().destroy(node.files().stat(Lab.ref(file)).ref());
        model.remove(file);
      }
    }
    var cleanup = new JobCleanup(node.catalog(), Clock.system(), Duration.ZERO);
    while (cleanup.step(true).jobs() > 0) {
      story.add("expired");
    }
  }

  private void snapshot() {
    finish(new StartBackupTask(BackupOperations.BackupAction.RUN, target));
    saved = new TreeMap<>(model);
  }

  private void get(String folder) {
    finish(
        StartBackupTask.get(
            target,
            new GetFiles(Optional.empty(), "lab/", List.of(), folder, false, false, false)));
    saved.forEach((name, patients) -> model.put(folder + Lab.ref(name).key(), patients));
  }

  private void finish(StartBackupTask request) {
    var task = node.call(BackupOperations.START, request);
    while (task.report().isEmpty()) {
      task = node.call(BackupOperations.TASK, new BackupOperations.OfBackupTask(task.id()));
    }
  }
}

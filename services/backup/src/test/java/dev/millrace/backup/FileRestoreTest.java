package dev.millrace.backup;

import static dev.millrace.backup.SavedStore.LAB;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.backup.files.FolderListing;
import dev.millrace.backup.restore.SnapshotFiles;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.S3Attributes;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.client.operation.BackupOperations.StartBackupTask;
import dev.millrace.client.operation.SnapshotFileOperations.GetFiles;
import dev.millrace.client.operation.SnapshotFileOperations.OfSnapshotFolder;
import dev.millrace.client.operation.SnapshotFileOperations.SnapshotEntry;
import dev.millrace.client.operation.SnapshotFileOperations.SnapshotFolder;
import dev.millrace.content.erased.ErasedList;
import dev.millrace.content.erased.ErasureHashes;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.ByteRange;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.catalog.Precondition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Files of a snapshot are browsed, and go back into the running store.
@Tag("slow")
final class FileRestoreTest {
  private final Path folder;
  private final SavedStore store;

  FileRestoreTest(@TempDir Path folder) {
    this.folder = folder;
    this.store = new SavedStore(folder);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static ObjectRef ref(String key) {
    return ObjectRef.current(LAB, new ObjectKey(key));
  }

  private ObjectInfo put(String key, String text) {
    return put(PutRequest.of(LAB, new ObjectKey(key)), text);
  }

  private ObjectInfo put(PutRequest request, String text) {
    return store.files.put(request, new ByteArrayInputStream(text.getBytes(UTF_8)));
  }

  private String read(ObjectRef ref) {
    var bytes = new ByteArrayOutputStream();
    store.files.get(ref, ByteRange.whole(), bytes);
    return bytes.toString(UTF_8);
  }

  /// Newest first.
  private List<String> history(String key) {
    return store.files.versions(LAB, new ObjectKey(key)).stream()
        .map(it -> it instanceof ObjectInfo file ? read(file.ref()) : "deleted")
        .toList();
  }

  private BackupReport get(String from, String to, String... options) {
    List<String> given = List.of(options);
    return store.run(
        StartBackupTask.get(
            store.target.address(),
            new GetFiles(
                Optional.empty(),
                from,
                List.of(),
                to,
                given.contains("versions"),
                given.contains("replace"),
                given.contains("dry"),
                Optional.empty(),
                Optional.empty())));
  }

  @Test
  void aFolderComesBackWithAllThatDescribesItsFilesAndNothingIsLost() {
    var attributes =
        new FileAttributes(
            FileAttributes.Kind.FILE, Optional.of(Instant.EPOCH), Optional.of(0640), false);
    var request =
        new PutRequest(
                LAB,
                new ObjectKey("d/gone"),
                Map.of("ward", "3"),
                new Precondition.None(),
                Optional.empty(),
                Optional.empty(),
                _ -> {})
            .with(attributes)
            .with(new S3Attributes(Map.of("content-type", "text/csv"), Map.of("study", "a")));
    String large = "pulse".repeat(2_000_000);
    ObjectInfo gone = put(request, large);
    put("d/changed", "monday");
    put("d/same", "");
    put("d2/other", "monday");
    store.snapshot();
    store.files.destroy(gone.ref());
    put("d/changed", "tuesday");
    put("d/new", "tuesday");
    put("d2/other", "tuesday");

    assertThat(get("lab/d/", "lab/d/", "dry").notes())
        .containsExactly("would add a version: lab/d/changed", "would add: lab/d/gone");
    assertThat(history("d/changed")).containsExactly("tuesday", "monday");

    assertThat(get("lab/d/", "lab/d/").figures())
        .containsEntry("files", 2L)
        .containsEntry("unchangedFiles", 1L)
        .containsEntry("failedFiles", 0L);
    assertThat(store.files.stat(ref("d/gone")))
        .extracting(ObjectInfo::etag, ObjectInfo::metadata, ObjectInfo::file, ObjectInfo::details)
        .containsExactly(gone.etag(), gone.metadata(), attributes, gone.details());
    assertThat(read(ref("d/gone")).equals(large)).isTrue();
    assertThat(history("d/changed")).containsExactly("monday", "tuesday", "monday");
    assertThat(history("d/new")).containsExactly("tuesday");
    assertThat(history("d2/other").getFirst()).isEqualTo("tuesday");
    assertThat(get("lab/d/", "lab/d/").figures())
        .containsEntry("files", 0L)
        .containsEntry("unchangedFiles", 3L);
    assertThat(get("lab/d", "lab/x").failures())
        .singleElement()
        .asString()
        .contains("not in snapshot");
  }

  @Test
  void versionsComeBackInTheirOrderAlsoAfterAnInterruption() {
    Stream.of("1", "2", "3").forEach(text -> put("d/a", text));
    store.snapshot();
    put("back/a", "1"); // as an attempt leaves it that ends after one version

    get("lab/d/", "lab/back/", "versions");
    get("lab/d/", "lab/back/", "versions");

    assertThat(history("back/a")).containsExactly("3", "2", "1");
    assertThat(get("lab/d/a", "other/a").notes())
        .singleElement()
        .asString()
        .contains("created the bucket");
  }

  @Test
  void inABucketWithoutVersionsAFileIsReplacedOnlyOnRequest() {
    put("a", "monday");
    put("b", "monday");
    store.snapshot();
    var flat = new BucketName("flat");
    store.files.objects().createBucket(flat, BucketSettings.UNVERSIONED);
    ObjectKey key = put(PutRequest.of(flat, new ObjectKey("a")), "tuesday").key();

    BackupReport refused = get("lab/", "flat/");
    assertThat(refused.failures()).singleElement().asString().contains("flat/a", "--replace");
    assertThat(refused.figures()).containsEntry("files", 1L);
    assertThat(read(ObjectRef.current(flat, key))).isEqualTo("tuesday");
    assertThat(get("lab/", "flat/", "versions", "replace").failures())
        .singleElement()
        .asString()
        .contains("keeps no versions");

    assertThat(get("lab/", "flat/", "replace").failures()).isEmpty();
    assertThat(read(ObjectRef.current(flat, key))).isEqualTo("monday");
  }

  @Test
  void bytesThatAreDamagedInTheStoreComeBack() {
    List<String> texts = List.of("1".repeat(50_000), "2".repeat(50_000));
    texts.forEach(text -> put("a", text));
    store.snapshot();
    store.nodes.node(1).all().forEach(store.nodes.node(1)::rot);

    assertThat(get("lab/", "lab/").figures()).containsEntry("files", 1L);
    assertThat(read(ref("a"))).isEqualTo(texts.getLast());
    assertThat(get("lab/", "lab/", "versions").figures()).containsEntry("versions", 2L);
    assertThat(get("lab/", "lab/", "versions").figures()).containsEntry("unchangedFiles", 1L);
  }

  @Test
  void whatTheStoreHasErasedStaysAwayThoughTheTargetDoesNotKnowIt() {
    ObjectInfo patient = put("d/patient", "secret");
    put("d/other", "text");
    String snapshot = store.snapshot();
    store.files.destroy(patient.ref());
    new ErasedList(Map.of(ErasureHashes.version(patient.id()), store.clock.currentMillis()))
        .addTo(store.catalog);

    assertThat(get("lab/d/", "lab/back/").figures())
        .containsEntry("files", 1L)
        .containsEntry("erasedFiles", 1L);
    assertThat(names(snapshot, "lab/d/")).containsExactly("other");
    assertThat(found(snapshot, "lab/d/", "*")).containsExactly("other");
  }

  @Test
  @Tag("full")
  void aFolderIsListedInPagesWhateverItsSubfoldersHold() {
    ObjectRef source = put("a", "text").ref();
    List<String> many = IntStream.range(1000, 1250).mapToObj(it -> "f" + it).toList();
    Stream.of(
            Stream.of("d/", "d/big.txt", "d/big0", "d/deleted/x"),
            many.stream().map(it -> "d/" + it),
            IntStream.range(0, 4200).mapToObj(it -> "d/big/" + it))
        .flatMap(it -> it)
        .gather(
            Gatherers.mapConcurrent(200, key -> store.files.copy(source, LAB, new ObjectKey(key))))
        .forEach(_ -> {});
    store.files.delete(LAB, new ObjectKey("d/deleted/x"));
    String snapshot = store.snapshot();

    assertThat(names(snapshot, "")).containsExactly("lab/");
    assertThat(names(snapshot, "lab/")).containsExactly("a", "d/");
    assertThat(names(snapshot, "lab/d/"))
        .isEqualTo(Stream.concat(Stream.of("big.txt", "big/", "big0"), many.stream()).toList());
  }

  @Test
  void aSnapshotIsSearchedByNameInPages() {
    ObjectRef source = put("Plates/Résumé.pdf", "text").ref();
    List<String> many = IntStream.range(1000, 1210).mapToObj(it -> "Plates/plate" + it).toList();
    many.stream()
        .gather(
            Gatherers.mapConcurrent(200, key -> store.files.copy(source, LAB, new ObjectKey(key))))
        .forEach(_ -> {});
    String snapshot = store.snapshot();
    store.files.delete(LAB, source.key());

    assertThat(found(snapshot, "", "resume")).containsExactly("lab/Plates/Résumé.pdf");
    assertThat(found(snapshot, "lab/", "plate"))
        .isEqualTo(Stream.concat(Stream.of("Plates/"), many.stream()).toList());
  }

  private List<String> found(String snapshot, String place, String words) {
    List<String> names = new ArrayList<>();
    try (var files = new SnapshotFiles(store.open(), Optional.of(snapshot), folder, () -> {})) {
      Optional<String> after = Optional.empty();
      do {
        var request =
            new OfSnapshotFolder(
                "usb",
                snapshot,
                Optional.of(place).filter(it -> !it.isEmpty()),
                after,
                Optional.of(words));
        SnapshotFolder page = FolderListing.read(files, request, ErasedList.read(store.catalog));
        page.entries().forEach(entry -> names.add(entry.name()));
        after = page.next();
      } while (after.isPresent());
    }
    return names;
  }

  private List<String> names(String snapshot, String place) {
    List<String> names = new ArrayList<>();
    try (var files = new SnapshotFiles(store.open(), Optional.of(snapshot), folder, () -> {})) {
      SnapshotFolder page;
      do {
        page =
            FolderListing.read(
                files,
                new OfSnapshotFolder(
                    "usb",
                    snapshot,
                    Optional.of(place).filter(it -> !it.isEmpty()),
                    names.reversed().stream().findFirst(),
                    Optional.empty()),
                ErasedList.read(store.catalog));
        page.entries().stream().map(SnapshotEntry::name).forEach(names::add);
      } while (!page.last());
    }
    return names;
  }
}

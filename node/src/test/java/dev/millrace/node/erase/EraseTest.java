package dev.millrace.node.erase;

import static dev.millrace.node.erase.Erasing.dryRun;
import static dev.millrace.node.erase.Erasing.erase;
import static dev.millrace.node.erase.Erasing.holding;
import static dev.millrace.node.erase.Erasing.names;
import static dev.millrace.node.erase.Erasing.scope;
import static dev.millrace.node.fixture.Lab.assertFails;
import static dev.millrace.node.fixture.Lab.put;
import static dev.millrace.node.fixture.Lab.ref;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.client.Millrace;
import dev.millrace.client.ObjectStore;
import dev.millrace.client.access.Role;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.ChangePlan;
import dev.millrace.client.operation.EraseOperations.Erase;
import dev.millrace.client.operation.EraseOperations.Erasure;
import dev.millrace.client.operation.EraseOperations.Group;
import dev.millrace.client.operation.EraseOperations.Item;
import dev.millrace.client.operation.EraseOperations.Remain;
import dev.millrace.client.operation.LinkOperations;
import dev.millrace.client.operation.MoveOperations;
import dev.millrace.client.operation.TrashOperations;
import dev.millrace.client.operation.UseOperations;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.ByteRange;
import dev.millrace.model.Encryption;
import dev.millrace.model.JobInfo;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.catalog.Amendment;
import dev.millrace.mount.BucketTree;
import dev.millrace.mount.FileTree;
import dev.millrace.node.fixture.Lab;
import dev.millrace.node.fixture.TestServers;
import dev.millrace.node.s3.SignedS3;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What an erasure destroys, and what it leaves alone. Each test has a folder and a marker of its
/// own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class EraseTest {
  private static final Program SORT = new Program.Instruction("sort", List.of());
  private static final Program SORT_EACH = SORT.with(ProgramSettings.NONE.withEach(true));

  private Lab lab;
  private Millrace node;

  @BeforeAll
  void start(@TempDir Path home) {
    lab = new Lab(home);
    node = lab.node();
    node.files().objects().createBucket(new BucketName("plain"), BucketSettings.UNVERSIONED);
  }

  @AfterAll
  void stop() {
    lab.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1000})
  void copiesRenamesLocalInputsAndChainsOfResultsAreFollowed(int rows) {
    String in = "lab/" + rows + "/";
    String marker = "M" + rows + "X";
    String text = (marker + ",60\n").repeat(rows);
    put(node, in + "first", marker + " draft\n");
    put(node, in + "first", text);
    run(SORT, in + "sorted", in + "first");
    assertThat(run(SORT, in + "reused", in + "first").reusedFrom()).isPresent();
    move(in + "first", in + "file");
    put(node, in + "first", "the next patient");
    put(node, in + "copy", "replaced");
    copy(in + "file", in + "copy");
    run(SORT, in + "twice", in + "reused");
    put(node, ".inputs/" + rows, text);
    run(SORT, in + "local", ".inputs/" + rows);
    node.call(
        LinkOperations.CREATE_LINK,
        new LinkOperations.CreateLink(
            Lab.LAB,
            rows + "/twice",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
    node.admin().rotateKey();

    Erasure plan = dryRun(lab.asHome(), in + "file");
    assertThat(holding(node, marker)).hasSize(9).isSubsetOf(names(plan.items()));
    assertThat(plan.items()).extracting(Item::kind).contains("link", "job");
    assertThat(plan.complete()).isFalse();

    Erasure done = erase(lab.asHome(), in + "file", Group.OWN);
    assertThat(done.items()).containsExactlyInAnyOrderElementsOf(plan.items());
    assertThat(done.complete()).isTrue();
    assertThat(holding(node, marker)).isEmpty();
    assertThat(Lab.get(node, ref(in + "first"))).isEqualTo("the next patient");
    assertFails(ErrorCode.NO_SUCH_KEY, () -> node.files().stat(ref(in + "copy")));
    assertThat(holding(node, "replaced")).contains(in + "copy");
    assertThat(node.call(UseOperations.USES, scope(in)).any()).isFalse();
    assertThat(node.jobs().list().toString()).doesNotContain(rows + "/sorted");
    assertFails(ErrorCode.NO_SUCH_KEY, () -> dryRun(node, in + "file"));
  }

  @Test
  void aChainIsFollowedAcrossVersionsThatAreGone() {
    put(node, "plain/gone", "GONE b\nGONE a\n");
    run(SORT, "plain/middle", "plain/gone");
    move("plain/middle", "plain/renamed");
    run(SORT, "plain/end", "plain/renamed");
    node.files().destroy(node.files().stat(ref("plain/renamed")).ref());
    move("plain/gone", "plain/patient");
    assertThat(erase(node, "plain/patient", Group.OWN).complete()).isTrue();
    assertThat(holding(node, "GONE")).isEmpty();
  }

  @Test
  void aMixedResultStaysUntilItIsAskedFor() {
    put(node, "lab/mix/first", "MIXED\n");
    put(node, "lab/mix/other", "bystander\n");
    run(SORT, "lab/mix/both", "lab/mix/first", "lab/mix/other");
    run(SORT, "lab/mix/further", "lab/mix/both");
    run(SORT_EACH, "lab/mix/each", "lab/mix/first", "lab/mix/other");
    move("lab/mix/first", "lab/mix/own");
    Erasure first = erase(node, "lab/mix/own", Group.OWN);
    assertThat(first.complete()).isFalse();
    assertThat(holding(node, "MIXED"))
        .containsExactly("lab/mix/both", "lab/mix/further")
        .hasSameElementsAs(names(first.apart()));
    assertThat(erase(node, "lab/mix/own", Group.MIXED).complete()).isTrue();
    assertThat(holding(node, "MIXED")).isEmpty();
    assertThat(holding(node, "bystander"))
        .containsExactly("lab/mix/each/mix/other", "lab/mix/other");
  }

  @Test
  void theFilesOfOthersStayAlthoughTheyAreEqualOrOnceHadTheSameName() {
    for (String patient : List.of("a", "b")) {
      put(node, "lab/eq/" + patient + "/form", "FORM\n");
      put(node, "lab/eq/" + patient + "/empty", "");
    }
    run(SORT_EACH, "lab/eq/out", "lab/eq/a/form", "lab/eq/b/form");
    put(node, "lab/eq/inbox", "EARLIER");
    copy("lab/eq/inbox", "lab/eq/b/rows");
    put(node, "lab/eq/inbox", "LATER");
    move("lab/eq/inbox", "lab/eq/a/rows");
    put(node, "lab/eq/leaflet", "LEAFLET");
    copy("lab/eq/leaflet", "lab/eq/a/leaflet");
    Erasure done = erase(node, "lab/eq/a/", Group.OWN, "lab/eq/a/leaflet");
    assertThat(names(done.apart()))
        .containsExactlyInAnyOrder(
            "lab/eq/b/form", "lab/eq/out/eq/b/form", "lab/eq/b/rows", "lab/eq/inbox");
    assertThat(done.apart()).extracting(Item::group).containsOnly(Group.POSSIBLE);
    assertThat(done.remains()).extracting(Remain::kind).contains("excepted", "workers");
    assertThat(holding(node, "FORM")).hasSize(2);
    assertThat(holding(node, "LEAFLET")).hasSize(2);
    assertThat(holding(node, "LATER")).isEmpty();
    assertThat(Lab.get(node, ref("lab/eq/b/empty"))).isEmpty();
  }

  @Test
  void copiesThroughS3AndAMountAreFollowed(@TempDir Path scratch) {
    lab.add("root", Role.ADMINISTRATOR);
    String text = "DOORS 0123456789\n".repeat(400);
    try (var http = HttpClient.newHttpClient();
        var server = TestServers.startS3(lab.node().service().s3())) {
      var s3 =
          new SignedS3(
              http,
              server.port(),
              node.call(
                  AccessKeyOperations.CREATE,
                  new AccessKeyOperations.CreateKey(Optional.of("root"), "test")));
      String from = "x-amz-copy-source";
      put(node, "lab/doors/first", text);
      copyPart(s3, "/lab/doors/file", true, from, "lab/doors/first");
      s3.ok("PUT /plain/doors/copy", "", from, "lab/doors/file");
      s3.ok(
          "PUT /lab/doors/summed", "", from, "lab/doors/file", "x-amz-checksum-algorithm", "SHA1");
      copyPart(s3, "/lab/doors/range", true, from, "lab/doors/file", from + "-range", "bytes=0-9");
      copyPart(s3, "/lab/doors/open", false, from, "lab/doors/file", from + "-range", "bytes=0-8");
      String upload = s3.ok("POST /lab/doors/file?uploads", "").all("UploadId").getFirst();
      s3.ok("PUT /lab/doors/file?partNumber=1&uploadId=" + upload, "DOORS again");
    }
    try (var tree =
            new BucketTree(
                node.files(),
                Lab.LAB,
                "doors/",
                Duration.ofMinutes(1),
                scratch,
                Clock.system(),
                it -> node.call(MoveOperations.NOTE_COPY, it));
        FileTree.Handle source = tree.openToRead("file");
        FileTree.Handle copy = tree.create("mounted", 0644)) {
      ByteBuffer bytes = ByteBuffer.allocate(text.length());
      source.read(bytes, 0);
      copy.write(bytes.flip(), 0);
      copy.flush();
    }
    assertThat(holding(node, "DOORS")).hasSize(8);
    assertThat(erase(node, "lab/doors/file", Group.OWN).apart()).isEmpty();
    assertThat(holding(node, "DOORS")).isEmpty();
    assertThat(node.files().objects().uploads(Lab.LAB, "doors/file", Optional.empty(), 1).entries())
        .isEmpty();
  }

  private static void copyPart(SignedS3 s3, String path, boolean complete, String... headers) {
    String upload = s3.ok("POST " + path + "?uploads", "").all("UploadId").getFirst();
    String etag =
        s3.ok("PUT " + path + "?partNumber=1&uploadId=" + upload, "", headers)
            .all("ETag")
            .getFirst();
    if (complete) {
      s3.ok(
          "POST " + path + "?uploadId=" + upload,
          "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
              + etag
              + "</ETag></Part></CompleteMultipartUpload>");
    }
  }

  @Test
  void aDownloadedResultIsToldByItsBytes() {
    put(node, "lab/bytes/file", "BYTES b\nBYTES a\n".repeat(50));
    run(new Program.Instruction("grep", List.of("a")), "lab/bytes/result", "lab/bytes/file");
    assertThat(node.files().stat(ref("lab/bytes/result")).etag()).contains("-");
    String result = Lab.get(node, ref("lab/bytes/result"));
    put(node, ".inputs/downloaded", result);
    put(node, ".inputs/same-size", result.replace("BYTES", "OTHER"));
    erase(node, "lab/bytes/file", Group.OWN);
    assertThat(holding(node, "BYTES")).isEmpty();
    assertThat(holding(node, "OTHER")).hasSize(1);
  }

  @Test
  void aLockedVersionIsNamedAndGoesWithTheNextErasure() {
    ObjectStore objects = node.files().objects();
    objects.createBucket(
        new BucketName("vault"),
        new BucketSettings(
            BucketSettings.Versioning.ENABLED, true, Optional.empty(), Encryption.NONE));
    put(node, "lab/held", "HELD");
    copy("lab/held", "vault/copy");
    objects.amend(ref("vault/copy"), new Amendment.LegalHold(true));
    Erasure first = erase(node, "lab/held", Group.OWN);
    assertThat(first.complete()).isFalse();
    assertThat(names(first.items())).containsExactly("lab/held");
    assertThat(first.remains().getFirst().what()).contains("vault/copy", "legal hold");
    objects.amend(ref("vault/copy"), new Amendment.LegalHold(false));
    assertThat(erase(node, "lab/held", Group.OWN).complete()).isTrue();
    assertThat(holding(node, "HELD")).isEmpty();
  }

  @Test
  void theTrashNamesTheEarlierVersionsThatGoBesideALockedOne() {
    var bucket = new BucketName("partly");
    ObjectStore objects = node.files().objects();
    objects.createBucket(
        bucket,
        new BucketSettings(
            BucketSettings.Versioning.ENABLED, true, Optional.empty(), Encryption.NONE));
    objects.amend(put(node, "partly/a", "first draft").ref(), new Amendment.LegalHold(true));
    node.files().delete(bucket, put(node, "partly/a", "second draft").key());
    put(node, "partly/a", "third draft");

    assertThat(
            node.call(TrashOperations.PLAN_PURGE, new UseOperations.Paths(bucket, List.of("a")))
                .plan()
                .items())
        .map(ChangePlan.Item::consequence)
        .containsExactly(ChangePlan.Consequence.DESTROYED_BENEATH, ChangePlan.Consequence.HELD);
  }

  @Test
  void aReaderInPartsGetsNoFurtherPart() {
    ObjectRef version = put(node, "lab/parts", "PARTS".repeat(2000)).ref();
    node.files().openPart(version, new ByteRange.Between(0, 9)).close();
    assertFails(ErrorCode.ACCESS_DENIED, () -> dryRun(lab.user("anna"), "anna/"));
    erase(node, "lab/parts", Group.OWN);
    assertThatThrownBy(() -> node.files().openPart(version, new ByteRange.Between(10, 19)))
        .hasMessageContaining("no such");
  }

  @Test
  void whatIsStoredAfterTheDryRunStays() {
    put(node, "lab/bed/a", "SEEN");
    long until = dryRun(node, "lab/bed/").storedUntilMillis();
    while (Clock.system().currentMillis() <= until) {
      Thread.onSpinWait();
    }
    put(node, "lab/bed/a", "NEWCOMER");
    node.erase(
        new Erase(
            scope("lab/bed/"), Group.OWN, List.of(), false, Optional.of(until), Optional.empty()),
        () -> {});
    assertThat(holding(node, "SEEN")).isEmpty();
    assertThat(Lab.get(node, ref("lab/bed/a"))).isEqualTo("NEWCOMER");
  }

  private JobInfo run(Program program, String output, String... inputs) {
    return Erasing.run(node, program, output, inputs);
  }

  private void copy(String from, String to) {
    node.files().copy(ref(from), ref(to).bucket(), ref(to).key());
  }

  private void move(String from, String to) {
    Erasing.rename(node, from, to);
  }
}

package dev.millrace.node.access;

import static dev.millrace.base.ErrorCode.ACCESS_DENIED;
import static dev.millrace.base.ErrorCode.NO_SUCH_BUCKET;
import static dev.millrace.base.ErrorCode.PRECONDITION_FAILED;
import static dev.millrace.base.ErrorCode.UNSUPPORTED;
import static dev.millrace.node.fixture.Lab.LAB;
import static dev.millrace.node.fixture.Lab.assertFails;
import static dev.millrace.node.fixture.Lab.get;
import static dev.millrace.node.fixture.Lab.put;
import static dev.millrace.node.fixture.Lab.ref;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.client.Files;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.Millrace;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Right;
import dev.millrace.client.access.Role;
import dev.millrace.client.operation.AuditOperations;
import dev.millrace.client.operation.AuditOperations.ReadAudit;
import dev.millrace.client.operation.HealthOperations;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.RetentionOperations;
import dev.millrace.facade.FrontendService;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.JobId;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.Precondition;
import dev.millrace.node.fixture.Lab;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a user can do with files. Each test has accounts and folders of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FileRightsTest {
  private Lab lab;

  @BeforeAll
  void open(@TempDir Path home) {
    lab = new Lab(home);
  }

  @AfterAll
  void close() {
    lab.close();
  }

  @Test
  void aListedBucketSaysWhetherItKeepsVersions() {
    var name = new BucketName("unversioned");
    lab.node().files().objects().createBucket(name, BucketSettings.UNVERSIONED);
    assertThat(lab.asHome().files().buckets())
        .filteredOn(bucket -> bucket.settings().replaces())
        .extracting(bucket -> bucket.name())
        .containsExactly(name);
  }

  @ParameterizedTest
  @EnumSource(Right.class)
  void eachRightAllowsItsOwnCallsAndNoOthers(Right right) {
    String name = "only-" + right.name().toLowerCase(Locale.ROOT);
    Millrace user = lab.user(name);
    lab.grant(name, name, right);
    ObjectInfo file = put(lab.node(), "lab/" + name + "/file", "text");
    ObjectRef own = put(user, name + "/file", "own").ref();
    Files files = user.files();
    Map<Right, List<Runnable>> calls =
        Map.of(
            Right.READ,
            List.of(
                () -> files.stat(file.ref()),
                () -> get(user, file.ref()),
                () -> files.versions(LAB, file.key()),
                () -> files.copy(file.ref(), own.bucket(), own.key())),
            Right.WRITE,
            List.of(
                () -> put(user, "lab/" + name + "/new", "text"),
                () -> files.copy(own, LAB, file.key())),
            Right.DELETE,
            List.of(() -> files.delete(LAB, file.key()), () -> files.destroy(file.ref())));
    calls.forEach((needed, some) ->
        some.forEach(
            needed == right ? Runnable::run : call -> assertFails(ACCESS_DENIED, call::run)));
    assertFails(ACCESS_DENIED, () -> files.restore(file.ref(), file.id()));
    assertThat(files.list(ListRequest.all(LAB, "")).entries()).hasSize(right == Right.READ ? 1 : 0);
    assertFails(ACCESS_DENIED, () -> put(user, "lab/" + name + "2/file", "next to the folder"));
  }

  @Test
  void aConditionalPutDoesNotTellAWriterWhatIsThere() {
    Millrace user = lab.user("dropper");
    lab.grant("dropper", "drop", Right.WRITE);
    ObjectInfo file = put(lab.node(), "lab/drop/file", "text");
    for (Precondition condition :
        List.of(new Precondition.Matches("0"), new Precondition.Absent())) {
      var request =
          new PutRequest(
              LAB, file.key(), Map.of(), condition, Optional.empty(), Optional.empty(), _ -> {});
      assertThat(assertFails(ACCESS_DENIED, () -> put(user, request, "other")))
          .doesNotContain(file.etag());
    }
  }

  @Test
  void aUserSeesOnlyBucketsWithARightAndIsNotToldOfSimilarOnes() {
    Millrace user = lab.user("carla");
    lab.node().files().createBucket(new BucketName("carlas"), Optional.empty());
    assertThat(user.files().buckets())
        .extracting(bucket -> bucket.name().value())
        .containsExactly("carla");
    for (String bucket : List.of("carlas", ".catalog", ".pieces")) {
      assertFails(
          NO_SUCH_BUCKET, () -> user.files().list(ListRequest.all(new BucketName(bucket), "")));
    }
    // A request that was authenticated just before its bucket was removed.
    Millrace late =
        lab.node().service().as(lab.node().service().authenticate(lab.token("carla"), ""));
    lab.node().files().deleteBucket(new BucketName("carla"));
    assertThat(assertFails(NO_SUCH_BUCKET, () -> get(lab.node(), ref("carla/x"))))
        .contains("carlas");
    assertThat(assertFails(NO_SUCH_BUCKET, () -> get(late, ref("carla/x"))))
        .doesNotContain("carlas");
    var bucket = new RetentionOperations.OfBucket(new BucketName("carla"));
    assertThat(
            assertFails(NO_SUCH_BUCKET, () -> late.call(RetentionOperations.GET_KEEP_RULE, bucket)))
        .doesNotContain("carlas");
  }

  @Test
  void aUserBrowsesDownToAFolderInPagesOfAnySize() {
    Millrace user = lab.user("browser");
    for (String folder : List.of("t/a/x", "t/a/x/inner", "t/a/z", "t/c", "t/empty")) {
      lab.grant("browser", folder, Right.READ);
    }
    lab.grant("browser", "t/b", Right.WRITE);
    for (String key :
        List.of(
            "t/0",
            "t/a/x/1",
            "t/a/x/1",
            "t/a/x/inner/2",
            "t/a/y/3",
            "t/a/z/4",
            "t/b/5",
            "t/c/6",
            "t/d/7")) {
      put(lab.node(), "lab/" + key, "text");
    }
    for (int limit : List.of(1, 2, 3, 1000)) {
      assertThat(listed(user, "", "/", false, limit)).containsExactly("t/");
      assertThat(listed(user, "t/", "/", false, limit))
          .containsExactly("t/a/", "t/b/", "t/c/", "t/empty/");
      assertThat(listed(user, "t/a/", "/", false, limit)).containsExactly("t/a/x/", "t/a/z/");
      assertThat(listed(user, "t/a/x/", "/", false, limit))
          .containsExactly("t/a/x/1", "t/a/x/inner/");
      assertThat(listed(user, "t/b/", "/", false, limit)).isEmpty();
      assertThat(listed(user, "t/d/", "/", false, limit)).isEmpty();
      assertThat(listed(user, "", "", false, limit))
          .containsExactly("t/a/x/1", "t/a/x/inner/2", "t/a/z/4", "t/c/6");
      assertThat(listed(user, "t/a", "", true, limit))
          .containsExactly("t/a/x/1", "t/a/x/1", "t/a/x/inner/2", "t/a/z/4");
      assertThat(listed(user, "t/", "nn", false, limit))
          .containsExactly("t/a/x/1", "t/a/x/inn", "t/a/z/4", "t/c/6");
    }
  }

  private static List<String> listed(
      Millrace user, String prefix, String delimiter, boolean versions, int limit) {
    List<String> names = new ArrayList<>();
    var first = new ListRequest(LAB, prefix, delimiter, versions, Optional.empty(), limit);
    for (Optional<ListRequest> next = Optional.of(first); next.isPresent(); ) {
      ListPage page = user.files().list(next.get());
      assertThat(page.entries().size() + page.commonPrefixes().size()).isLessThanOrEqualTo(limit);
      Stream.concat(
              page.entries().stream().map(it -> it.key().value()), page.commonPrefixes().stream())
          .sorted()
          .forEach(names::add);
      next = page.next().map(first::from);
    }
    return names;
  }

  @Test
  void aRepeatedPutIsStoredOnceAndAUserCannotChooseAnId() {
    Millrace user = lab.user("chooser");
    VersionId others = put(lab.node(), "lab/taken", "text").id();
    PutRequest request = Lab.request("chooser/file").as(others);
    ObjectInfo first = put(user, request, "one");
    assertThat(first.id()).isNotEqualTo(others);
    assertThat(put(user, request, "one")).isEqualTo(first);
    assertFails(PRECONDITION_FAILED, () -> put(user, request, "two"));
    assertThat(user.files().versions(first.bucket(), first.key())).hasSize(1);

    user.files().destroy(first.ref());
    assertThat(put(user, request, "two").id()).isNotEqualTo(first.id());
    assertThat(put(user, request.as(first.id()), "two").id()).isNotEqualTo(first.id());
  }

  @Test
  void anAdministratorChoosesIdsAndReadsEverything() {
    Millrace boss = lab.add("boss", Role.ADMINISTRATOR);
    ObjectInfo file = put(lab.user("owner"), "owner/file", "text");
    assertThat(get(boss, file.ref())).isEqualTo("text");
    boss.files().destroy(file.ref());
    assertThat(put(boss, Lab.request("owner/file").as(file.id()), "text").id())
        .isEqualTo(file.id());
    assertThat(boss.admin().nodes()).hasSize(1);
  }

  @Test
  void aDoorInThisProcessGetsNothingMoreThanTheApi() {
    lab.user("inside");
    FrontendService service = lab.node().service();
    Millrace user = service.as(service.authenticate(lab.token("inside"), ""));
    assertFails(ACCESS_DENIED, user::admin);
    assertThat(assertFails(UNSUPPORTED, user::plans)).contains("administrators");
    assertThat(user.call(HealthOperations.HEALTH, Operation.NONE).nodes()).isOne();
    Millrace stranger = service.as(Caller.anonymous(""));
    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            stranger::files, stranger::jobs, stranger::admin, stranger::plans)) {
      assertFails(ErrorCode.UNAUTHENTICATED, call);
    }
  }

  @Test
  void changesAndDownloadsAreAudited() {
    Millrace user = lab.user("audited");
    ObjectInfo file = put(user, "audited/file", "text");
    user.files().stat(file.ref());
    get(user, file.ref());
    ObjectInfo copy = user.files().copy(file.ref(), file.bucket(), new ObjectKey("copy"));
    JobId job =
        Lab.run(user, Lab.job(new Program.Instruction("count", List.of()), file.ref())).id();
    DeleteMarker marker = user.files().delete(file.bucket(), file.key());
    user.files().destroy(file.ref());
    assertFails(NO_SUCH_BUCKET, () -> put(user, "lab/refused", "text"));
    var request = new ReadAudit(Optional.of("audited"), Optional.empty(), Optional.empty(), 0);
    assertThat(lab.node().call(AuditOperations.READ_AUDIT, request).entries())
        .extracting(entry -> entry.action() + " " + entry.subject())
        .containsExactlyInAnyOrder(
            "put " + file.ref(),
            "download " + file.ref(),
            "copy " + file.ref() + " to " + copy.ref(),
            "run job " + job + " from " + file.ref() + " to .results/" + job,
            "delete " + marker.ref(),
            "destroy " + file.ref(),
            "refused-write lab/refused");
  }
}

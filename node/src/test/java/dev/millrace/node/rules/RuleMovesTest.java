package dev.millrace.node.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.analyses.FileAnalyses;
import dev.millrace.base.Bytes;
import dev.millrace.base.Id128;
import dev.millrace.client.Millrace;
import dev.millrace.client.PublicLinks;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.EraseOperations;
import dev.millrace.client.operation.LinkOperations;
import dev.millrace.client.operation.MoveOperations;
import dev.millrace.client.operation.MoveOperations.Effect;
import dev.millrace.client.operation.MoveOperations.Outcome;
import dev.millrace.client.operation.MoveOperations.Renamed;
import dev.millrace.client.operation.RuleOperations;
import dev.millrace.client.operation.RuleOperations.RuleOptions;
import dev.millrace.client.s3.S3Access;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobState;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.catalog.StoredRecord;
import dev.millrace.net.Catalog;
import dev.millrace.node.fixture.Lab;
import dev.millrace.records.Records;
import dev.millrace.records.UncheckedVersionLookup;
import dev.millrace.testkit.TestCommands;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rules, their outputs and the links to these, when files and folders are moved.
@Tag("slow")
final class RuleMovesTest extends AbstractRulesTest {
  private static final Program SORT = new Program.Instruction("sort", List.of());

  @Test
  void aRuleFollowsItsFoldersAndComputesNothingAgain() {
    put("study/in/a.csv", TABLE);
    addAnalysis("beds", "study/in/", "study/out/");
    add("sort", "study/in/*.csv", "study/sorted/", SORT);
    List.of("beds", "sort").forEach(RuleMovesTest::settle);
    int versions = versions("study/").size();

    assertThat(effects("study/in/", "study/inbox/"))
        .extracting(Effect::outcome)
        .containsExactly(Outcome.FOLLOWS, Outcome.FOLLOWS);
    move("study/in/", "study/inbox/");
    List.of("beds", "sort").forEach(RuleMovesTest::settle);
    move("study/", "trial/");
    assertThat(settle("beds").rule().done()).isOne();
    assertThat(settle("sort").rule().input()).isEqualTo("mr://" + bucket + "/trial/inbox/*.csv");
    assertThat(versions("trial/").stream().filter(key -> !key.endsWith("out/cohort.csv")))
        .hasSize(versions - 1);

    put("trial/inbox/b.csv", TABLE);
    put("study/in/c.csv", TABLE);
    assertThat(settle("sort").rule().done()).isEqualTo(2);
    settle("beds");
    assertThat(rows("trial/out/cohort.csv")).containsExactly("a a.csv", "b b.csv");
    assertThat(files("study/")).containsExactly("study/in/c.csv");
  }

  @Test
  void aRuleStaysWhereItCouldNotWorkOrWouldTakeOtherFiles() {
    List.of("in/a", "other/b").forEach(key -> put(key, key));
    add("pack", "in/", "out/", COMPRESS);
    settle("pack");
    Millrace mona = lab.user("mona");
    lab.node()
        .call(
            AccountOperations.GRANT,
            new AccountOperations.Rights("mona", bucket, "", EnumSet.allOf(Right.class)));
    var away =
        new Renamed(new KeyScope(bucket, "out/"), new KeyScope(new BucketName("mona"), "out/"));

    assertThat(mona.call(MoveOperations.PLAN, request(away)).effects())
        .anyMatch(it -> it.text().contains("only its owner"));
    assertThat(effects("in/", "out/in/"))
        .singleElement()
        .asString()
        .contains("STAYS", "its own results");
    assertThat(effects("in/", "other/"))
        .singleElement()
        .asString()
        .contains("STAYS", "other files");
    move("in/", "other/");
    assertThat(settle("pack").definition().path()).isEqualTo("in/");
    assertThat(files("out/")).containsExactly("out/moved/other/a.zst");
  }

  @Test
  void aLinkToAResultNeverGivesTheNextPatient() {
    put("in/bed.csv", TABLE);
    addAnalysis("beds", "in/", "out/");
    settle("beds");
    String link = link("out/bed/");
    call(RuleOperations.PAUSE_RULE, "beds");
    move("in/bed.csv", "discharged/adams.csv");
    put("in/bed.csv", TABLE.replace("72", "99"));
    call(RuleOperations.RESUME_RULE, "beds");

    assertThat(settle("beds").rule().done()).isOne();
    assertThat(read(link, "cleaned.csv")).contains("72").doesNotContain("99");
    assertThat(get("out/bed/cleaned.csv")).contains("99");
    assertThat(versions("out/bed/cleaned.csv")).hasSize(1);
    assertThat(rows("out/cohort.csv"))
        .containsExactly("bed bed.csv", "moved/discharged/adams adams.csv");
    assertThat(call(RuleOperations.LIST_ORPHANS, "beds").outputs()).isEmpty();
  }

  @Test
  void aDenyOnResultsFollowsTheirFolderAndIsNamedForOneFile() {
    List.of("in/vip/a", "in/vip/b").forEach(key -> put(key, key));
    add("sort", "in/", "out/", SORT);
    settle("sort");
    S3Access s3 = lab.node().service().s3();
    var policy =
        s3.policy(
            bucket,
            """
            {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObjectAcl",
              "Resource": "arn:aws:s3:::BUCKET/out/vip/*"}}
            """
                .replace("BUCKET", bucket.value()));
    s3.change(Caller.HOME, bucket, "set-policy", it -> it.withPolicy(Optional.of(policy)));

    assertThat(questions("in/vip/a", "done/a"))
        .singleElement()
        .asString()
        .contains("results", "Deny");
    assertThat(questions("in/vip/", "done/vip/"))
        .singleElement()
        .asString()
        .contains("Deny", "will move with the files");
    move("in/vip/", "done/vip/");
    assertThat(s3.access(bucket).policy().orElseThrow().json())
        .contains("out/moved/done/vip/*")
        .doesNotContain("out/vip");
    assertThat(settle("sort").rule().done()).isZero();
    assertThat(files("out/")).containsExactly("out/moved/done/vip/a", "out/moved/done/vip/b");
  }

  @Test
  void theReadersOfResultsAreNamedThroughAChain() {
    List.of("in/bed1/v", "in/bed2/w").forEach(key -> put(key, key));
    add("sort", "in/", "mid/", SORT);
    add("pack", "mid/", "out/", COMPRESS);
    List.of("sort", "pack").forEach(RuleMovesTest::settle);
    var _ = user("rita", "out/bed1/", Right.READ);

    String gain = "For the results: rita gains permission to read.";
    assertThat(questions("in/bed2/w", "in/bed1/w")).containsExactly(gain);
    assertThat(questions("in/bed2/", "in/bed1/")).containsExactly(gain);
    assertThat(questions("in/bed1/v", "done/v")).singleElement().asString().contains("rita loses");
    assertThat(questions("in/bed1/v", "in/bed1/x")).isEmpty();
    move("in/bed2/w", "tray/w");
    assertThat(questions("tray/w", "in/bed1/w")).as("before the rule has followed").contains(gain);
    move("tray/w", "in/bed2/w");
    move("in/bed1/", "in/adams/");
    assertThat(files("out/")).containsExactly("out/adams/v.zst", "out/bed2/w.zst");
    assertThat(settle("sort").rule().done() + settle("pack").rule().done()).isEqualTo(4);
  }

  @Test
  void aLinkAndARightOnAFolderOfResultsFollowTheFolderOfTheInputs() {
    put("in/bed1/a.csv", TABLE);
    addAnalysis("beds", "in/", "out/");
    settle("beds");
    String link = link("out/bed1/");
    var _ = user("doc", "out/bed1/", Right.READ);

    assertThat(questions("in/bed1/", "in/adams/"))
        .singleElement()
        .asString()
        .contains("doc", "will move with the files");
    assertThat(lab.node().move(request("in/bed1/", "in/adams/"), _ -> {}).files()).isOne();
    assertThat(settle("beds").rule().done()).isOne();
    move("in/adams/", "done/adams/");
    put("in/bed1/a.csv", TABLE.replace("72", "99"));
    settle("beds");
    move("done/", "old/");
    settle("beds");

    assertThat(read(link, "cleaned.csv")).contains("72").doesNotContain("99");
    Millrace doc = as("doc");
    assertThat(Lab.get(doc, Lab.ref(bucket + "/out/moved/old/adams/a/cleaned.csv"))).contains("72");
    assertThatThrownBy(() -> Lab.get(doc, Lab.ref(bucket + "/out/bed1/a/cleaned.csv")))
        .hasMessageContaining("don't have");
    assertThat(rows("out/cohort.csv")).containsExactly("bed1/a a.csv", "moved/old/adams/a a.csv");
  }

  @Test
  void aPersonWithoutRightsOnTheOutputsMovesNothingElseOfTheirFolder() {
    List.of("in/one/a", "in/two/a", "out/two/notes").forEach(key -> put(key, key));
    add("sort", "in/", "out/", SORT);
    settle("sort");
    List.of("out/one/", "out/two/").forEach(this::link);
    Millrace nurse = user("nurse", "in/", Right.READ, Right.WRITE, Right.DELETE);

    assertThat(nurse.move(request("in/one/", "in/adams/"), _ -> {}).links()).isOne();
    assertThat(nurse.call(MoveOperations.PLAN, request("in/two/", "in/baker/")).effects())
        .anyMatch(it -> it.text().contains("out/two/ stay there, and will apply to future results"))
        .anyMatch(it -> it.outcome() == Outcome.LOSES && it.text().contains("link"));
    var _ = nurse.move(request("in/two/", "in/baker/"), _ -> {});
    assertThat(settle("sort").rule().done()).isEqualTo(2);
    assertThat(files("out/")).containsExactly("out/adams/a", "out/baker/a", "out/two/notes");
  }

  @Test
  void aFolderOfOutputsFollowsBeforeTheRuleHasSeenItsJobEnd() {
    add("sort", "in/", "out/", SORT);
    put("in/bed/a", "first\n");
    call(RuleOperations.ADVANCE_RULE, "sort");
    call(RuleOperations.GET_RULE, "sort")
        .jobs()
        .forEach(job -> Lab.ended(lab.node(), lab.node().jobs().progress(job)));
    move("in/bed/", "in/adams/");

    assertThat(settle("sort").rule().done()).isOne();
    assertThat(files("out/")).containsExactly("out/adams/a");
  }

  @Test
  void anOutputFollowsAnInputThatWasOverwrittenWithoutVersions() {
    bucket = new BucketName("overwritten");
    lab.node().files().objects().createBucket(bucket, BucketSettings.UNVERSIONED);
    put("in/a", "earlier\n");
    move("in/a", "elsewhere/a");
    put("in/a", "adams\n");
    add("sort", "in/", "out/", SORT);
    settle("sort");
    put("in/a", "adams 2\n");
    settle("sort");
    call(RuleOperations.PAUSE_RULE, "sort");
    put("in/a", "adams 3\n");
    move("in/a", "in/b");
    call(RuleOperations.ADVANCE_RULE, "sort");
    put("in/b", "adams 4\n");
    move("in/b", "done/a");
    put("in/a", "baker\n");
    call(RuleOperations.RESUME_RULE, "sort");

    assertThat(settle("sort").rule().done()).isOne();
    assertThat(files("out/")).containsExactly("out/a", "out/moved/done/a");
    assertThat(get("out/a") + get("out/moved/done/a")).isEqualTo("baker\nadams 2\n");
  }

  @Test
  void aResultFollowsEveryMoveOfItsRecordingAndBackIntoTheRule() {
    put("in/p1.csv", TABLE);
    addAnalysis("beds", "in/", "out/");
    add("sort", "in/", "sorted/", SORT);
    List.of("beds", "sort").forEach(RuleMovesTest::settle);
    move("in/p1.csv", "done/p1.csv");
    List.of("beds", "sort").forEach(RuleMovesTest::settle);
    move("done/p1.csv", "done/adams.csv");
    settle("beds");
    assertThat(rows("out/cohort.csv")).containsExactly("moved/done/adams adams.csv");

    move("done/adams.csv", "in/adams.csv");
    assertThat(settle("beds").rule().done() + settle("sort").rule().done()).isEqualTo(2);
    assertThat(rows("out/cohort.csv")).containsExactly("adams adams.csv");
    assertThat(versions("out/moved/")).isEmpty();
    assertThat(files("sorted/")).containsExactly("sorted/adams.csv");
    assertThat(call(RuleOperations.LIST_ORPHANS, "beds").outputs()).isEmpty();
  }

  @Test
  void aFileTakesOnlyItsOwnOutputAlong() {
    add("sort", "in/", "out/", SORT);
    for (String patient : List.of("adams\n", "baker\n")) {
      put("in/a", patient);
      settle("sort");
      var rename = new Renamed(new KeyScope(bucket, "in/a"), new KeyScope(bucket, "done/a"));
      var replace = Optional.of(MoveOperations.OnConflict.REPLACE);
      var _ =
          lab.node()
              .move(new MoveOperations.Request(List.of(rename), false, replace, false), _ -> {});
      settle("sort");
    }
    move("done/a", "done/baker");
    assertThat(get("out/moved/done/a") + get("out/moved/done/baker")).isEqualTo("adams\nbaker\n");
  }

  @Test
  void aFileThatLeavesBeforeItsJobIsNamed() {
    add(definition("sort", "in/", "out/", Optional.of(SORT), new RuleOptions(true, 0, false)));
    call(RuleOperations.PAUSE_RULE, "sort");
    put("in/a", "first\n");
    call(RuleOperations.ADVANCE_RULE, "sort");
    assertThat(questions("in/a", "in/b")).isEmpty();
    assertThat(questions("in/a", "done/a")).singleElement().asString().contains("yet to process 1");
  }

  private Millrace user(String name, String folder, Right... rights) {
    var _ = lab.user(name);
    lab.node()
        .call(
            AccountOperations.GRANT,
            new AccountOperations.Rights(name, bucket, folder, Set.of(rights)));
    return as(name);
  }

  /// The store as an account sees it, with the rights of this moment.
  private static Millrace as(String name) {
    var token = new AccountOperations.CreateToken(Optional.of(name), "", Optional.empty());
    var service = lab.node().service();
    return service.as(
        service.authenticate(lab.node().call(AccountOperations.CREATE_TOKEN, token).token(), ""));
  }

  /// The effects for which a person is asked first.
  private List<String> questions(String from, String to) {
    return lab.node().call(MoveOperations.PLAN, request(from, to)).effects().stream()
        .filter(it -> it.outcome() != Outcome.FOLLOWS || it.optional())
        .map(Effect::text)
        .toList();
  }

  @Test
  void anErasureTakesTheResultsOfItsOwnPatientOnly() {
    addAnalysis("beds", "in/", "out/");
    var rates = Map.of("adams", "177", "baker", "187", "clark", "197");
    for (String patient : List.of("adams", "baker", "clark")) {
      put("in/bed.csv", TABLE.replace("72", rates.get(patient)));
      settle("beds");
      if (!patient.equals("clark")) {
        move("in/bed.csv", "done/" + patient + ".csv");
        settle("beds");
      }
    }
    erase("in/bed.csv");
    settle("beds");
    assertThat(rows("out/cohort.csv"))
        .containsExactly("moved/done/adams adams.csv", "moved/done/baker baker.csv");
    erase("done/adams.csv");
    settle("beds");

    assertThat(rows("out/cohort.csv")).containsExactly("moved/done/baker baker.csv");
    assertThat(
            new UncheckedVersionLookup(lab.node().catalog())
                .list(new KeyScope(bucket, ""), true, Optional.empty()))
        .filteredOn(it -> !it.deleteMarker() && it.key().value().endsWith(".csv"))
        .extracting(it -> it.key() + Lab.get(lab.node(), it.in(bucket)))
        .noneMatch(text -> text.contains("adams") || text.contains(",177") || text.contains(",197"))
        .anyMatch(text -> text.contains(",187"));
  }

  private void erase(String key) {
    var erase =
        new EraseOperations.Erase(
            new KeyScope(bucket, key),
            EraseOperations.Group.MIXED,
            List.of(),
            false,
            Optional.empty(),
            Optional.empty());
    var answer = lab.node().call(EraseOperations.ERASE, erase);
    while (answer.erasure().isEmpty()) {
      answer = lab.node().call(EraseOperations.ERASE, erase.withTicket(answer.ticket()));
    }
  }

  @Test
  void aCorrectedNameGoesThroughAChain() {
    List.of("raw/adam.csv", "raw/baker.csv").forEach(key -> put(key, TABLE));
    add("pack", "raw/", "in/", COMPRESS);
    addAnalysis("beds", "in/", "out/");
    List.of("pack", "beds").forEach(RuleMovesTest::settle);
    move("raw/adam.csv", "raw/adams.csv");

    assertThat(settle("pack").rule().done()).isEqualTo(2);
    assertThat(settle("beds").rule().done()).isEqualTo(2);
    assertThat(files("in/")).containsExactly("in/adams.csv.zst", "in/baker.csv.zst");
    assertThat(rows("out/cohort.csv"))
        .containsExactly("adams adams.csv.zst", "baker baker.csv.zst");
    assertThat(versions("out/adam/")).isEmpty();
  }

  @Test
  void anOutputFollowsAnInputThatMovesWhileItsJobRuns() {
    add("sort", "in/", "out/", SORT);
    put("in/a", "first\n");
    call(RuleOperations.ADVANCE_RULE, "sort");
    move("in/a", "in/b");
    put("in/a", "second\n");

    assertThat(settle("sort").rule().done()).isEqualTo(2);
    assertThat(files("out/")).containsExactly("out/a", "out/b");
    assertThat(versions("out/a")).hasSize(1);
    assertThat(get("out/a") + get("out/b")).isEqualTo("second\nfirst\n");
  }

  @Test
  @Tag("needs:sandbox")
  void aFolderOfOutputsKeepsNoFileOfTheOldNameAlsoWithoutVersions() {
    bucket = new BucketName("plain");
    lab.node().files().objects().createBucket(bucket, BucketSettings.UNVERSIONED);
    var whole = new Program.Cut(Program.Cut.Unit.WHOLE, 0, "");
    add(
        "split",
        "in/",
        "out/",
        new Program.Executable(
            "cp {} \"$(basename {}).copy\"",
            whole,
            Optional.empty(),
            true,
            List.of(),
            ProgramSettings.NONE.withEach(true)));
    put("in/a", "first");
    settle("split");
    move("in/a", "in/b");
    settle("split");
    move("in/", "inbox/");
    put("inbox/b", "second");

    assertThat(settle("split").rule().done()).isOne();
    assertThat(files("out/")).containsExactly("out/b/b.copy");
    assertThat(get("out/b/b.copy")).isEqualTo("second");
  }

  @Test
  void theOutputsOfAllVersionsFollow() {
    List.of("1\n", "2\n").forEach(text -> put("in/a", text));
    add(definition("sort", "in/", "out/", Optional.of(SORT), new RuleOptions(true, 0, true)));
    settle("sort");
    move("in/a", "in/b");
    assertThat(settle("sort").rule().done()).isEqualTo(2);
    assertThat(files("out/")).hasSize(2).allMatch(key -> key.startsWith("out/b."));
    move("in/b", "done/b");
    assertThat(settle("sort").rule().done()).isZero();
    assertThat(files("out/")).hasSize(2).allMatch(key -> key.startsWith("out/moved/done/b."));
  }

  @Test
  void mvEmptiesAnInboxAndLeavesTheOutputsAtTheirNames() {
    List.of("in/a.csv", "in/b.csv").forEach(key -> put(key, TABLE));
    addAnalysis("beds", "in/", "out/");
    add(definition("sort", "in/", "sorted/", Optional.of(SORT), new RuleOptions(false, 0, true)));
    List.of("beds", "sort").forEach(RuleMovesTest::settle);
    lab.node().files().move(Lab.ref(bucket + "/in/a.csv"), bucket, new ObjectKey("done/a.csv"));
    lab.node().files().move(Lab.ref(bucket + "/in/b.csv"), bucket, new ObjectKey("in/c.csv"));
    List.of("beds", "sort").forEach(RuleMovesTest::settle);

    assertThat(rows("out/cohort.csv")).containsExactly("c c.csv", "a a.csv");
    assertThat(call(RuleOperations.LIST_ORPHANS, "beds").outputs()).containsExactly("b");
    assertThat(files("sorted/")).containsExactly("sorted/a.csv", "sorted/c.csv");
  }

  @Test
  void aFileThatRelease03HasProcessedIsFollowed() {
    put("in/a", "first\n");
    add("sort", "in/", "out/", SORT);
    settle("sort");
    StoredRecord file =
        records().stream().filter(it -> it.kind().equals("rule-file")).findFirst().orElseThrow();
    String old = text(file).replaceAll(",\"(version|producer)\":\"\\w+\"", "");
    assertThat(old).isNotEqualTo(text(file));
    new Records(lab.node().catalog())
        .change(
            RecordChange.put(
                file.kind(), file.key(), Bytes.copyOf(old.getBytes(StandardCharsets.UTF_8))));
    move("in/a", "done/a");
    put("in/a", "second\n");

    assertThat(settle("sort").rule().done()).isOne();
    assertThat(get("out/a") + get("out/moved/done/a")).isEqualTo("second\nfirst\n");
  }

  @Test
  void anAnalysisFollowsAFileThatHasChangedSince() {
    put("bed/a.csv", TABLE);
    analyse("bed/a.csv", "bed/analyses/a.csv");
    put("bed/a.csv", TABLE.replace("72", "73"));
    move("bed/a.csv", "bed/b.csv");
    move("bed/", "adams/");

    assertThat(new FileAnalyses(lab.node().catalog()).within(new KeyScope(bucket, "")))
        .extracting(it -> it.mainFile().path() + " " + it.result().path())
        .containsExactly("adams/b.csv adams/analyses/b.csv/");
    assertThat(versions("bed/")).isEmpty();
  }

  @Test
  void anAnalysisThatWouldWriteToTheOldNameIsNamedAndCancelled() {
    put("bed/a.csv", TABLE);
    analyse("bed/a.csv", "bed/analyses/a.csv");
    Catalog catalog = lab.node().catalog();
    Job ended =
        catalog.query(new CatalogQuery.GetJob(lab.node().jobs().list().getFirst().job().id()));
    // The balancer is not told of this job, so it never ends by itself.
    var waiting = new JobId(new Id128(ended.id().value().high(), ~ended.id().value().low()));
    catalog.execute(TestCommands.acceptJob(waiting, ended.spec(), ended.sessionKey()));

    assertThat(lab.node().call(MoveOperations.PLAN, request("bed/", "adams/")).effects())
        .anyMatch(it -> it.outcome() == Outcome.STAYS && it.text().contains("bed/analyses/a.csv/"));
    move("bed/", "adams/");
    assertThat(lab.node().jobs().progress(waiting).job().state()).isEqualTo(JobState.CANCELLED);
  }

  private static MoveOperations.Request request(Renamed rename) {
    return new MoveOperations.Request(List.of(rename), true, Optional.empty(), false);
  }

  private MoveOperations.Request request(String from, String to) {
    return request(new Renamed(new KeyScope(bucket, from), new KeyScope(bucket, to)));
  }

  private List<Effect> effects(String from, String to) {
    return lab.node().call(MoveOperations.PLAN, request(from, to)).effects().stream()
        .filter(it -> it.subject().equals("rule"))
        .toList();
  }

  private void move(String from, String to) {
    assertThat(lab.node().move(request(from, to), _ -> {}).problem()).isEmpty();
  }

  private String link(String path) {
    var request =
        new LinkOperations.CreateLink(
            bucket, path, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    return lab.node()
        .call(LinkOperations.CREATE_LINK, request)
        .url()
        .orElseThrow()
        .replaceFirst(".*/", "");
  }

  /// A file of the folder of a link.
  private String read(String link, String name) {
    var zip = new ByteArrayOutputStream();
    lab.node()
        .service()
        .links()
        .open(link, new PublicLinks.Visitor("", Optional.empty(), Optional.empty()))
        .zip("", writer -> writer.accept(zip));
    try (var in = new ZipInputStream(new ByteArrayInputStream(zip.toByteArray()))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (entry.getName().endsWith(name)) {
          return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
      }
      throw new AssertionError("the link has no " + name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

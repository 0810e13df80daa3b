package dev.millrace.client.delta;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.millrace.client.delta.DeltaActions.FileAction;
import dev.millrace.client.delta.DeltaActions.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DeltaActionsTest {
  private final List<FileAction> files = new ArrayList<>();

  private DeltaActions parse(String... lines) throws IOException {
    byte[] json = String.join("\n", lines).replace('\'', '"').getBytes(UTF_8);
    return DeltaActions.parse(new ByteArrayInputStream(json), files::add);
  }

  @Test
  void fileActionsSayWhetherTheFileCanBeReadOnItsOwn() throws IOException {
    DeltaActions actions =
        parse(
            "{'commitInfo':{'add':{'path':'ignored'}}}",
            "{'add':{'partitionValues':{'k':null},'path':'k=a%20b/1','deletionVector':null}}",
            "{'add':{'deletionVector':{'path':'x'},'path':'2'},'metaData':null,'protocol':null}",
            "{'add':{'path':'3','partitionValues':{'k':'a'}}}",
            "{'remove':{'path':'4'}}",
            "{'sidecar':{'path':'s3://bucket/t/_delta_log/_sidecars/s.parquet'}}");

    assertThat(files)
        .containsExactly(
            new FileAction("k=a b/1", true, false, true),
            new FileAction("2", true, true, true),
            new FileAction("3", true, false, false),
            new FileAction("4", false, false, true));
    assertThat(actions.sidecars()).containsExactly("s.parquet");
    assertThat(actions.settings()).isEmpty();
  }

  @Test
  void theLastValueOfASettingDecidesWhetherItIsSupported() throws IOException {
    String mapped = "{'metaData':{'configuration':{'delta.columnMapping.mode':'name'}}}";
    String plain = "{'metaData':{'schemaString':'{}','partitionColumns':['k'],'format':{}}}";

    assertThat(parse(plain, mapped).settings())
        .containsEntry(Setting.METADATA, Optional.of("this Delta table uses column mapping"));
    DeltaActions actions = parse(mapped, plain, "{'protocol':{'readerFeatures':null}}");
    assertThat(actions.settings().values()).containsExactly(Optional.empty(), Optional.empty());
    assertThat(actions.schema()).contains(new DeltaActions.Schema("{}", Set.of("k")));
  }

  @Test
  void aMalformedFileIsRejected() {
    List<String> malformed =
        List.of(
            "{'add':{'path':'%'}}",
            "{'add':",
            "{'protocol':{'readerFeatures':[",
            "{} 7",
            "{'remove':{'path':{}}}",
            "{'protocol':{'readerFeatures':[{}]}}");
    for (String log : malformed) {
      assertThatIOException().as(log).isThrownBy(() -> parse(log));
    }
  }
}

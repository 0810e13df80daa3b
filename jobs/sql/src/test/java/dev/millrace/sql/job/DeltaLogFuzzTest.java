package dev.millrace.sql.job;

import dev.millrace.sql.Answers;
import dev.millrace.sql.QueryText;
import dev.millrace.tables.Source;
import dev.millrace.tables.UnreadableTableException;
import dev.millrace.testkit.FuzzTarget;
import java.util.List;

/// The input is the first commit of a Delta table.
final class DeltaLogFuzzTest extends FuzzTarget {

  @Override
  protected List<byte[]> samples() throws Exception {
    return texts(
        """
        {"protocol":{"minReaderVersion":1,"minWriterVersion":2}}
        {"metaData":{"partitionColumns":["p"],"schemaString":"{\\"fields\\":[{\\"name\\":\\"p\\",\\"type\\":\\"long\\"}]}","configuration":{"delta.columnMapping.mode":"none"}}}
        {"add":{"path":"p=1/a%20b","partitionValues":{"p":"1"},"deletionVector":null}}
        {"remove":{"path":"old"}}
        """);
  }

  @Override
  protected void parse(byte[] input) throws Exception {
    List<Source> files =
        List.of(
            Source.of("t/_delta_log/%020d.json".formatted(0), input),
            Source.of("t/p=1/a b", new byte[0]));
    var table =
        new TableFiles(
            new QueryText("from '{}'").tables().iterator().next(), new Answers(List.of()), _ -> {});
    new DeltaLog(table, files, file -> file).currentFiles(files);
  }

  @Override
  protected boolean isRefusal(Exception e) {
    return e instanceof UnreadableTableException;
  }
}

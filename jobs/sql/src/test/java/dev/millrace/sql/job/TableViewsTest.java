package dev.millrace.sql.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How files become tables. In the texts of files, `/` ends a line and `>` is a tab.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class TableViewsTest {
  private PlainEngine engine;

  @BeforeAll
  void open(@TempDir Path folder) throws IOException {
    engine = new PlainEngine(folder);
  }

  @AfterAll
  void close() {
    engine.close();
  }

  private void put(String key, String text) throws IOException {
    engine.put(key, text.replace('/', '\n').replace('>', '\t'));
  }

  private void assertFails(String query, String... parts) {
    assertThatThrownBy(() -> engine.rows(query)).hasMessageContainingAll(parts);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          a,v/"1,3",1.250/2,2.500 => sum(v) => 3.75 => ``
          ip,v/192.168.100.101,1.250/10.200.100.102,2.500 => * => 192.168.100.101,1.25|10.200.100.102,2.5 => column ip: read as text
          k;v/a;1.234.567/b;12.500 => sum(v) => 1247067 => column v: digits are grouped
          k;v/a;555 123 456/b;555 123 457 => min(v) => 555 123 456 => may be codes
          t;v/2,5;1,250/0,1;500 => sum(v) => 501.25 => columns t, v: the decimal mark is a comma
          t;v/1;1,250/1,3;2 => sum(v) => 3.25 => columns t, v: the decimal mark is a comma
          t;v/36,6;1,250 => sum(v) => 1.25 => columns t, v: the decimal mark is a comma
          g,p/a,Inf/b,10.5/c,9.1/d,-Inf => min(p) filter (isfinite(p)), max(p) => 9.1,inf => Inf is read as infinity
          id,phone/1,+15555550101 => phone => +15555550101 => a + may belong to a code
          id,change/1,+5/2,-3 => sum(change) => 2 => a + is read as a sign
          id,w/1, a/2, bc => w => a|bc => are removed
          id,w/1,'tis'/2, bc/3,d => w => 'tis'| bc|d => stay, as in line 2
          s1>s2/g1>5>6/g2>7>8 => sum(s1), min(column0) => 12,g1 => no name for the first column
          "a" "b"/"1" "x" "y"/"2" "z" "w" => * => 1,x,y|2,z,w => no name for the first column
          id,n/1,2/,/3,4 => count(*) => 2 => empty rows
          """)
  void aReadingIsProvedAndTold(String file, String cells, String rows, String note)
      throws IOException {
    put("one.txt", file);
    assertThat(engine.rows("select " + cells + " from '~one.txt'")).isEqualTo(rows);
    assertThat(engine.notes()).contains(note);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          n;t/12.500;1,5 => decimal=comma => 12500,1.5
          a>v/1,3>1.250 => decimal=point => "1,3",1.25
          v;k/2,722;1/521;1,3 => decimal=point => 2722,1|521,"1,3"
          k;v/a;1,250 => decimal=point => a,1250
          k;v/a;1.250e3 => decimal=point => a,1250.0
          k,d/a,25-03-26 => dates=year-first => a,2025-03-26
          name,t/ann,36,6/bob,37,2 => row-names=no => ann,36,6|bob,37,2
          """)
  void whatIsNotProvedIsAsked(String file, String answer, String rows) throws IOException {
    put("doubt.csv", file);
    assertFails("from '~doubt.csv'", "doubt.csv", answer);
    assertThat(engine.rows("from '~doubt.csv'", answer)).isEqualTo(rows);
  }

  @Test
  void aNumberMeansTheSameInAllFilesThatAreWrittenAlike() throws IOException {
    put("months/1.tsv", "k>v/a>1.250/b>300");
    put("months/2.tsv", "k>v/a>1.250/b>3,5");
    assertThat(engine.rows("select sum(v) from '~months/'")).isEqualTo("2803.5");
    put("months/1.tsv", "k>v/" + "a>1.250/".repeat(140_000));
    assertThat(engine.rows("select sum(v) from '~months/'")).isEqualTo("175001253.5");
    put("months/1.tsv", "k>v/a>1.250");
    put("months/3.tsv", "k>v/a>0.5");
    assertFails("select sum(v) from '~months/'", "1.tsv", "decimal=point");
  }

  @Test
  void theEncodingIsAskedForAndOneAnswerCoversAFolder() throws IOException {
    engine.put("towns/a.csv", "town;n\nŽilina;1\n");
    for (var word :
        Map.of(
                "windows-1252", "Grüße",
                "windows-1250", "Jiří Dvořák",
                "windows-1251", "Москва",
                "shift_jis", "東京都")
            .entrySet()) {
      engine.put(
          "towns/b.csv",
          ("town;n\n" + word.getValue() + ";5\n").getBytes(Charset.forName(word.getKey())));
      assertFails(
          "from '~towns/'",
          "b.csv: line 2 is not UTF-8 text: add --answer encoding=windows-1252",
          word.getKey(),
          word.getValue());
      assertThat(engine.rows("select town from '~towns/' order by n", "encoding=" + word.getKey()))
          .isEqualTo("Žilina|" + word.getValue());
    }
  }

  @Test
  void aLargeFileIsDecodedAsItsByteOrderMarkSays() throws IOException {
    engine.put("wide.csv", ("w\n" + "abc\n".repeat(200_000)).getBytes(Charset.forName("UTF-16")));
    assertThat(engine.rows("select distinct w from '~wide.csv'")).isEqualTo("abc");
  }

  @Test
  void longCellsKeepEveryCharacter() throws IOException {
    String note = "so, it \"\"goes\"\" on\r\n".repeat(40) + "ü".repeat(1_500_000);
    engine.put("long.csv", "id;note\r\n1;\"" + note + "\"\r\n2;x\r\n");
    assertThat(engine.rows("select count(*), max(length(note)) from '~long.csv'"))
        .isEqualTo("2," + note.replace("\"\"", "\"").length());
  }

  @Test
  void isoTimesInJsonAreTimes() throws IOException {
    engine.put(
        "times.jsonl",
        """
        {"z":"2026-03-01T08:00:00Z","f":"2026-03-01T08:00:00","m":"2026-03-01T08:00:00Z"}
        {"z":"2026-03-01T15:00:00.5+01:00","f":"2026-03-01T15:00:00.25","m":"2026-03-01T08:00:00"}
        """);
    String query =
        "select count(*) filter (z >= '2026-03-01 12:00:00'), count(*) filter (f >= '2026-03-01 12:00:00') from ";
    assertThat(engine.rows(query + "'~times.jsonl'", "zone=UTC")).isEqualTo("1,1");
    assertThat(engine.notes()).contains("column m is text");
    engine.put(
        "unclear.jsonl", "{\"t\":\"01-02-2026 08:00:00\",\"z\":\"2026-03-01T09:00:00+01:00\"}");
    assertThat(engine.rows("from '~unclear.jsonl'"))
        .isEqualTo("01-02-2026 08:00:00,2026-03-01 08:00:00+00");
  }

  @Test
  void unlikeFilesAreLeftOutOrAskedAbout() throws IOException {
    put("mixed/a.csv", "id,hr/1,70/2,80");
    put("mixed/README.txt", "Heart rates/Exported each night");
    assertThat(engine.rows("select count(*) from '~mixed/'")).isEqualTo("2");
    assertThat(engine.notes()).contains("README.txt: left out");
    put("mixed/notes.txt", "Ask the office/for access");
    engine.putParquet("mixed/people.parquet", "select 1 id, 'Ann' as name");
    assertFails("from '~mixed/'", "notes.txt:file=skip");
    assertThatThrownBy(() -> engine.rows("from '~mixed/'", "notes.txt:file=skip"))
        .hasMessageContaining("people.parquet:file=skip");
    assertThat(engine.rows("select count(*) from '~mixed/'", "file=keep", "*.txt:file=skip"))
        .isEqualTo("3");
  }

  @ParameterizedTest
  @CsvSource({
    "a.csv.bak, 9, true",
    "a.old, 9, true",
    "a - Copy (2).csv, 9, true",
    "a_backup.csv, 9, true",
    "a (1).csv, 2, true",
    "a.csv.1, 2, true",
    "a (2).csv, 9, false",
    "a.csv.2, 9, false",
    "a_old.csv, 9, false",
    "b.csv, 2, false",
    "b.csv.bak, 2, false"
  })
  void aLikelyCopyIsAskedAbout(String name, int value, boolean asked) throws IOException {
    put("copies/" + name + "/a.csv", "id,v/1,2");
    put("copies/" + name + "/" + name, "id,v/1," + value);
    String query = "select count(*) from '~copies/" + name + "/'";
    if (asked) {
      assertFails(query, name + ":file=skip");
    }
    assertThat(asked ? engine.rows(query, "file=keep") : engine.rows(query)).isEqualTo("2");
  }

  @Test
  void foldersWithFractionsAreNumbersUnlessTheyMayBeVersions() throws IOException {
    put("doses/dose=9.5/v=1.1/a.csv", "id,n/1,2");
    put("doses/dose=10/v=1.10/a.csv", "id,n/1,2");
    assertThat(engine.rows("select max(dose), count(distinct v) from '~doses/'"))
        .isEqualTo("10.0,2");
  }

  @Test
  void theLogOfADeltaTableChoosesItsFiles() throws IOException {
    engine.putParquet("delta/k=a b/0.parquet", "select 10 v");
    engine.putParquet("delta/k=a b/1.parquet", "select 35 v");
    String log = "delta/_delta_log/%020d.json";
    engine.put(log.formatted(0), "{\"add\":{\"path\":\"k=a%20b/0.parquet\"}}");
    engine.put(
        log.formatted(1),
        "{\"remove\":{\"path\":\"k=a%20b/0.parquet\"}}\n{\"add\":{\"path\":\"k=a%20b/1.parquet\",\"partitionValues\":{\"k\":\"a b\"}}}");
    for (String name : List.of("delta/", "delta/k=a b/", "delta/*/*.parquet")) {
      assertThat(engine.rows("from '~" + name + "'")).isEqualTo("35,a b");
    }
    assertThat(engine.rows("select count(v) from '~delta/*/0.parquet'")).isEqualTo("0");
    engine.put(log.formatted(2), "{\"add\":{\"path\":\"gone.parquet\"}}");
    assertFails("from '~delta/'", "gone.parquet");
    engine.put(
        log.formatted(2), "{\"add\":{\"path\":\"k=a%20b/1.parquet\",\"deletionVector\":{}}}");
    assertFails("from '~delta/'", "deletion vectors", "Spark");
    engine.put(log.formatted(7), "{}");
    assertFails("from '~delta/'", "lacks some of its versions");
    engine.putParquet("iceberg/data/0.parquet", "select 10 v");
    engine.put("iceberg/metadata/v1.metadata.json", "{}");
    assertFails("from '~iceberg/'", "Spark");
  }

  private void commit(String table, int version, String... actions) throws IOException {
    engine.put(
        table + "_delta_log/%020d.json".formatted(version),
        String.join("\n", actions).replace('\'', '"'));
  }

  @Test
  void aDeltaLogAppliesToDataFilesInAnySubfolder() throws IOException {
    engine.putParquet("deep/data/2026/old.parquet", "select 100 v");
    engine.putParquet("deep/xy/new.parquet", "select 2 v");
    engine.putParquet("deep/xy/uncommitted.parquet", "select 10 v");
    engine.putParquet("deep/exports/report.parquet", "select 7 v");
    commit("deep/", 0, "{'add':{'path':'data/2026/old.parquet'}}");
    commit(
        "deep/",
        1,
        "{'remove':{'path':'data/2026/old.parquet'}}",
        "{'add':{'path':'xy/new.parquet'}}");

    for (String name : List.of("deep/", "deep/**/*.parquet", "deep/xy/", "deep/x*/*.parquet")) {
      assertThat(engine.rows("from '~" + name + "'")).as(name).isEqualTo("2");
    }
    assertThat(engine.rows("select count(v) from '~deep/data/2026/'")).isEqualTo("0");
    assertThat(engine.rows("from '~deep/exports/'")).isEqualTo("7");
    assertFails("from read_parquet('~deep/**/*.parquet', filename = true)", "ignores the log");
    assertThat(engine.rows("from read_parquet('~deep/xy/n*.parquet')")).isEqualTo("2");

    engine.remove("deep/_delta_log/%020d.json".formatted(0));
    engine.put(
        "deep/_delta_log/%020d.checkpoint.json".formatted(1),
        "{\"add\":{\"path\":\"xy/new.parquet\"}}");
    assertThat(engine.rows("from '~deep/**/*.parquet'")).isEqualTo("2");
    assertFails("from '~deep/data/'", "deleted rows", "file=keep");
  }

  @Test
  void onlyTheDeletionVectorsOfLiveFilesCount() throws IOException {
    engine.putParquet("vectors/k=1/a.parquet", "select 1 v");
    engine.putParquet("vectors/k=2/b.parquet", "select 2 v");
    String plain = "{'%s':{'path':'k=1/a.parquet'}}";
    String masked = "{'%s':{'path':'k=1/a.parquet','deletionVector':{'storageType':'u'}}}";
    commit("vectors/", 0, plain.formatted("add"), "{'add':{'path':'k=2/b.parquet'}}");
    commit("vectors/", 1, masked.formatted("add"), plain.formatted("remove"));
    assertFails("from '~vectors/'", "deletion vectors");
    assertThat(engine.rows("select v from '~vectors/k=2/'")).isEqualTo("2");

    commit("vectors/", 2, plain.formatted("add"), masked.formatted("remove"));
    assertThat(engine.rows("select sum(v) from '~vectors/'")).isEqualTo("3");
  }

  @Test
  void anEmptiedDeltaTableHasTheColumnsOfItsSchemaAndNoRows() throws IOException {
    String schema =
        "{'fields':[{'name':'k','type':'long'},{'name':'at','type':{'type':'struct','fields':[{'name':'x','type':'double'}]}}]}";
    commit(
        "emptied/",
        0,
        "{'metaData':{'partitionColumns':['k'],'schemaString':'%s'}}"
            .formatted(schema.replace("'", "\\'")),
        "{'add':{'path':'k=1/vacuumed.parquet'}}");
    commit("emptied/", 1, "{'remove':{'path':'k=1/vacuumed.parquet'}}");

    assertThat(
            engine.rows("select count(*), sum(k), sum(\"at\".x), max(filename) from '~emptied/'"))
        .isEqualTo("0,,,");
    assertThat(engine.rows("select column_name from (describe '~emptied/')")).isEqualTo("at|k");
  }

  @Test
  void foldersAddColumnsAndReplaceNone() throws IOException {
    put("by/ward=A/dose=5/bed=007/p.csv", "hr,dose/70,1");
    engine.put("by/ward=B%2FC/dose=5/p.jsonl", "{\"hr\":80,\"dose\":2}");
    engine.putParquet("by/ward=NULL/dose=5/day=2027-01-13/000000_0", "select 90 hr, 3 dose");
    assertThat(engine.rows("select hr, dose, ward, bed, day + 1 from '~by/' order by hr"))
        .isEqualTo("70,1,A,007,|80,2,B/C,,|90,3,,,2027-01-14");
    assertThat(engine.notes()).contains("the dose=… folders");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          select count(*) from (select distinct * from X where filename not like '%old%') => 3
          from X where filename like '%b.csv' and id = 3 => 3,7
          select t.*, v * 2, right(filename, 5) from X t where id = 1 => 1,5,10,a.csv
          select distinct on (id) * exclude (id) from X as t where id = 1 and filename > '' => 5
          select * exclude id from t: X where id = 1 and filename > '' => 5
          select * exclude (filename) from X where id = 1 => 1,5
          select max(columns(*)) from X where filename > '' => 3,7
          with t as (select *, right(filename, 5) filename from X) select * from t where id = 3 => 3,7,b.csv
          select * from (X a join (select 'f' filename, 1 id) b using (id)) => 1,5,f
          select count(*) from (from X where filename > '' union from X) => 3
          """)
  void aStarLeavesTheFilenameOut(String query, String rows) throws IOException {
    put("overlap/a.csv", "id,v/1,5/2,6");
    put("overlap/b.csv", "id,v/2,6/3,7");
    assertThat(engine.rows(query.replace("X", "'~overlap/'"))).isEqualTo(rows);
  }

  @Test
  void bzip2IsUnpacked() throws IOException {
    for (var file : Map.of("bz/a.csv.bz2", "n\n1\n2\n", "bz/b.jsonl.bz2", "{\"n\":4}").entrySet()) {
      var bytes = new ByteArrayOutputStream();
      try (var out = new BZip2CompressorOutputStream(bytes)) {
        out.write(file.getValue().getBytes(UTF_8));
      }
      engine.put(file.getKey(), bytes.toByteArray());
    }
    assertThat(engine.rows("select sum(n), max(filename) from '~bz/'"))
        .isEqualTo("7,mr://lab/bz/b.jsonl.bz2");
  }

  @Test
  void aWorkbookIsATable() throws IOException {
    String sheet =
        """
        <worksheet><sheetData><row r="1"><c r="A1" t="inlineStr"><is><t>id</t></is></c><c r="B1" t="inlineStr"><is><t>v</t></is></c></row>
        <row r="2"><c r="A2" t="inlineStr"><is><t>007</t></is></c><c r="B2"><v>%s</v></c></row></sheetData></worksheet>\
        """;
    putWorkbook("", sheet.formatted("2"), sheet.formatted("1.125"));
    assertFails("from '~book.xlsx'", "--answer sheet=May or 'sheet=June 2'");
    assertThat(engine.rows("from '~book.xlsx'", "sheet=June 2", "decimal=comma"))
        .isEqualTo("007,1.125");
  }

  @Test
  void aFormulaThatWasNotComputedIsNeitherNullNorZero() throws IOException {
    String[] cells = {"><v>140</v>", "><f>A3*2</f><v></v>", "><f>A4*2</f><v>0</v>"};
    putColumn("<calcPr fullCalcOnLoad='1'/>", cells);
    assertThat(engine.rows("select string_agg(v, ' ' order by id) from '~book.xlsx'"))
        .isEqualTo("140 =A3*2 =A4*2");
    putColumn("", cells);
    assertThat(engine.rows("select count(v), min(v) from '~book.xlsx'")).isEqualTo("2,0");
  }

  @Test
  void codesInAWorkbookKeepTheirDigits() throws IOException {
    putColumn("", "t='str'><v>250.10</v>", "t='str'><v>250.1</v>");
    assertThat(engine.rows("select count(distinct v) from '~book.xlsx'")).isEqualTo("2");
  }

  @Test
  void anEarlyDayInAWorkbookIsNoDuration() throws IOException {
    putColumn("", "s='1'><v>487</v>", "s='1'><v>18384</v>");
    assertThat(engine.rows("select min(v) from '~book.xlsx'")).isEqualTo("1901-05-01");
  }

  /// @param cells of the column `v`, from their attributes on
  private void putColumn(String settings, String... cells) throws IOException {
    var sheet =
        new StringBuilder(
            "<worksheet><sheetData><row r='1'><c r='A1' t='str'><v>id</v></c><c r='B1' t='str'><v>v</v></c></row>");
    for (int i = 0; i < cells.length; i++) {
      sheet.append(
          "<row r='%1$d'><c r='A%1$d'><v>%1$d</v></c><c r='B%1$d' %2$s</c></row>"
              .formatted(i + 2, cells[i]));
    }
    putWorkbook(
        settings, sheet + "</sheetData></worksheet>", "<worksheet><sheetData/></worksheet>");
  }

  private void putWorkbook(String settings, String may, String june) throws IOException {
    String relations =
        "<Relationships><Relationship Id='a' Target='worksheets/sheet1.xml'/><Relationship Id='b' Target='worksheets/sheet2.xml'/></Relationships>";
    var bytes = new ByteArrayOutputStream();
    try (var zip = new ZipOutputStream(bytes)) {
      for (var part :
          Map.of(
                  "[Content_Types].xml",
                  "<Types><Override PartName='/xl/workbook.xml' ContentType='application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml'/><Override PartName='/xl/styles.xml' ContentType='application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml'/></Types>",
                  "xl/styles.xml",
                  "<styleSheet><numFmts><numFmt numFmtId='164' formatCode='yyyy-mm-dd'/></numFmts><cellXfs><xf numFmtId='0'/><xf numFmtId='164'/></cellXfs></styleSheet>",
                  "xl/_rels/workbook.xml.rels",
                  relations,
                  "xl/workbook.xml",
                  "<workbook xmlns:r='http://schemas.openxmlformats.org/officeDocument/2006/relationships'><sheets><sheet name='May' sheetId='1' r:id='a'/><sheet name='June 2' sheetId='2' r:id='b'/></sheets>"
                      + settings
                      + "</workbook>",
                  "xl/worksheets/sheet1.xml",
                  may,
                  "xl/worksheets/sheet2.xml",
                  june)
              .entrySet()) {
        zip.putNextEntry(new ZipEntry(part.getKey()));
        zip.write(part.getValue().getBytes(UTF_8));
      }
    }
    engine.put("book.xlsx", bytes.toByteArray());
  }

  @Test
  void aMistakeIsNamedInPlainWordsAtItsPlace() throws IOException {
    put("e.csv", "ward,hr/a,70");
    assertFails(
        "select ward,\n  avg(hrr) from '~e.csv' group by ward",
        "sql: line 2, column 7: there is no column \"hrr\"",
        "\"hr\"");
    assertFails("select ward, avg(hr) from '~e.csv'", "\"ward\" has several values in a group");
    assertFails("select hr frm x y", "line 1, column 15: syntax error near \"x\"");
    assertFails("select avrg(hr) from '~e.csv'", "line 1, column 8: there is no function avrg");
    assertFails("from wards", "there is no table wards");
  }

  @Test
  void columnsThatDifferOnlyInCaseAreNeverConfused() throws IOException {
    engine.putFixtures("case", "twins/case");
    put("twins/a.csv", "t,T,n/1,37,5");
    engine.put("twins/b.jsonl", "{\"t\":1,\"T\":37,\"n\":5}");
    for (String file : List.of("case.parquet", "a.csv", "b.jsonl")) {
      String from = " from '~twins/" + file + "'";
      assertThat(engine.rows("select avg(\"T\") as T, max(t), max(T_1), 'T'" + from))
          .isEqualTo("37.0,1,37,T");
      assertThat(engine.rows("select x.T" + from + " x where T > t")).isEqualTo("37");
      assertThat(engine.notes()).contains("column T is called T_1");
      assertFails("select -n as T" + from + " order by T", "ambiguous", "T_1");
    }
    assertFails("select a.T from '~twins/a.csv' a, '~twins/b.jsonl' b", "ambiguous");
    assertFails("select s.T from '~twins/case-nested.parquet'", "ambiguous", "T_1");

    engine.remove("twins/case-nested.parquet");
    assertFails("select avg(t) from '~twins/'", "same order");
    assertThat(engine.rows("select sum(n) from '~twins/'")).isEqualTo("20");

    engine.putParquet("suffix.parquet", "select 1 t, 2 T_1");
    assertThat(engine.rows("select T from '~suffix.parquet'")).isEqualTo("1");
  }

  @Test
  void aDeltaLogMayBeginWithAnyKindOfCheckpoint() throws IOException {
    engine.putFixtures("delta/", "cleaned/");
    String query = "select n, ward from '~cleaned/' order by n";
    String rows = "2,c|3,a b|8,c";
    assertThat(engine.rows(query)).isEqualTo(rows);
    assertThat(engine.notes()).contains("version 4");
    assertThat(engine.rows("select sum(n) from '~cleaned/ward=c/'")).isEqualTo("10");

    String checkpoint = "cleaned/_delta_log/%020d.checkpoint".formatted(2);
    String actions = "from 'mr://lab/" + checkpoint + ".parquet' t where t.add is ";
    String part = checkpoint + ".%010d.0000000002.parquet";
    engine.remove(checkpoint + ".parquet");
    engine.putParquet(part.formatted(1), actions + "null");
    assertFails(query, "lacks some of its versions");
    engine.putParquet(part.formatted(2), actions + "not null");
    assertThat(engine.rows(query)).isEqualTo(rows);

    engine.remove(part.formatted(1));
    engine.put(
        checkpoint + ".80a083e8-7026-4e79-81be-64bd76c43a11.json",
        "{\"sidecar\":{\"path\":\"s.parquet\"}}");
    assertFails(query, "s.parquet", "missing");
    engine.putParquet("cleaned/_delta_log/_sidecars/s.parquet", actions + "not null");
    assertThat(engine.rows(query)).isEqualTo(rows);

    engine.remove("cleaned/_delta_log/%020d.json".formatted(3));
    assertFails(query, "lacks some of its versions");
  }

  @Test
  void aDeltaTableThatNeedsAnUnknownReaderFeatureIsRefused() throws IOException {
    engine.putFixtures("delta/", "newer/");
    String query = "select sum(n) from '~newer/'";
    String log = "newer/_delta_log/%020d";
    String protocol =
        "select {minReaderVersion: %s, readerFeatures: ['%s'], writerFeatures: ['any']} protocol";
    engine.putRows(log.formatted(5) + ".json", protocol.formatted(4, "timestampNtz"));
    assertFails(query, "reader version 4");
    engine.putRows(log.formatted(6) + ".json", protocol.formatted(3, "timestampNtz"));
    assertThat(engine.rows(query)).isEqualTo("13");
    engine.putRows(
        log.formatted(7) + ".checkpoint.parquet", protocol.formatted(3, "catalogManaged"));
    assertFails(query, "catalogManaged", "Spark");
  }
}

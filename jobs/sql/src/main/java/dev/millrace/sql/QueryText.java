package dev.millrace.sql;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Analyses the text of an SQL query without running the engine (DuckDB). It finds the query's
/// statements, the files that it refers to, and whether its result can be reused. Immutable.
///
/// A query runs as a job, whose inputs are the files that are found here. It can refer to a stored
/// file as `'mr://lab/a.csv'`, or to a file on the client by a *local path* such as `'data/a.csv'`,
/// which the client uploads. The placeholder `'{}'` stands for all inputs of the job. A name is
/// used either in place of a table ([#tables]), or as a *raw file* that is passed to one of
/// DuckDB's own reader functions, as in `read_parquet('mr://lab/a.parquet')` ([#rawFiles]).
///
/// Permission checks do not rely on this analysis. A file that it misses does not become an input
/// of the job, so the engine can't access it.
public final class QueryText {
  /// The maximum length of a query, in characters.
  public static final int MAX_CHARS = 1 << 18;

  /// The tokens with which the last statement, which produces the result, may begin.
  private static final Set<String> RESULT_KEYWORDS =
      words("select from with values table describe desc show summarize pivot unpivot explain (");

  /// The keywords with which any earlier statement may begin.
  private static final Set<String> SETUP_KEYWORDS =
      words("create insert update delete alter drop set");

  /// The keywords that a table can directly follow.
  private static final Set<String> BEFORE_TABLE =
      words("from join table describe desc show summarize pivot unpivot");

  /// The keywords that end the list of tables in a FROM clause.
  private static final Set<String> AFTER_TABLES =
      words("select where group having order limit qualify window values");

  /// Functions in which FROM isn't followed by a table, as in `extract(year FROM day)`.
  private static final Set<String> CALLS_WITH_FROM = words("extract trim substring overlay");

  /// The names of DuckDB's reader functions, whose first argument is a file name or a list of them.
  private static final Pattern READER = Pattern.compile("read_\\w+|parquet_\\w+|sniff_csv|glob");

  private static final Set<String> CSV_READERS = words("read_csv read_csv_auto");
  private static final Set<String> PARQUET_READERS = words("read_parquet parquet_scan");

  /// Functions whose result depends on randomness, the clock or the machine, and functions that run
  /// a string as a query.
  private static final Pattern VOLATILE_CALL =
      Pattern.compile(
          "random|setseed|uuid(?:v\\d)?|gen_random_uuid|now|today|age|ago|transaction_timestamp|txid_current|nextval|currval|reservoir_quantile"
              + "|setval|sleep_ms|stats|vector_type|write_log|get_block_size|query|json_execute_serialized_sql|(?:get_)?current_\\w+|(?:duckdb|pragma|pg)_\\w+");

  /// Words that make a result unrepeatable even when no bracket follows, such as `current_date`.
  private static final Pattern VOLATILE_WORD =
      Pattern.compile(
          "current_(?:date|time|timestamp)|localtime(?:stamp)?|tablesample|(?:duckdb|pragma)_\\w+|pg_settings");

  /// The scanner's state within one pair of brackets.
  private static final class Scope {
    /// The token before the opening bracket, which in a call is the function's name.
    final String function;

    /// Whether the scanner is in a FROM clause, where a comma is followed by another table.
    boolean listsTables;

    /// Whether the scanner is in a call's first argument, or in a list that is the first argument.
    boolean firstArgument = true;

    /// Whether these are the square brackets of a list, whose commas don't end an argument.
    boolean list;

    Scope(String function, boolean listsTables) {
      this.function = function;
      this.listsTables = listsTables;
    }

    /// Returns the scope for a `[` in this scope. It keeps the function and the argument position,
    /// so that both names in `read_csv(['a.csv', 'b.csv'])` count as the reader's first argument.
    Scope innerList() {
      var inner = new Scope(function, /* listsTables= */ false);
      inner.firstArgument = firstArgument;
      inner.list = true;
      return inner;
    }
  }

  private final List<String> statements = new ArrayList<>();

  /// Holds, for each statement, the positions of the tokens that name stored tables.
  private final List<Set<Integer>> tableTokens = new ArrayList<>();

  private final Set<StoredName> tables = new LinkedHashSet<>();
  private final Set<StoredName> rawFiles = new LinkedHashSet<>();
  private final Set<StoredName> rawParquet = new LinkedHashSet<>();
  private final LocalPaths localPaths;
  private boolean repeatable = true;
  private boolean mentionsFilename;
  private boolean readsRawCsv;
  private boolean explains;

  /// Analyses a query.
  ///
  /// @throws MillraceException INVALID_ARGUMENT, INVALID_BUCKET_NAME
  public QueryText(String sql) {
    if (sql.length() > MAX_CHARS) {
      throw invalid(
          "it has more than " + MAX_CHARS + " characters",
          "put long lists into a file, and join with that");
    }
    if (sql.indexOf('\0') >= 0) {
      throw invalid("it has a NUL character", "save it as UTF-8");
    }
    List<Token> query = Token.split(sql);
    localPaths = new LocalPaths(query);
    List<List<Token>> all = splitStatements(query);
    for (int i = 0; i < all.size(); i++) {
      List<Token> tokens = all.get(i);
      requireKind(tokens.getFirst(), /* last= */ i == all.size() - 1);
      tableTokens.add(new HashSet<>());
      statements.add(scan(withoutPlainReaders(sql, tokens)));
      explains = tokens.getFirst().is("explain");
      repeatable &= !explains;
    }
    if (tables.stream().anyMatch(StoredName::isInputsPlaceholder)
        && tables.size() + rawFiles.size() > 1) {
      throw invalid("it has both '{}' and the name of a file", "use only one of the two forms");
    }
  }

  /// Returns the statements. The last one produces the result, and earlier ones prepare tables or
  /// macros.
  public List<String> statements() {
    return List.copyOf(statements);
  }

  /// Returns the statements, rewritten so that `*` excludes the `filename` column of the tables in
  /// `names`. Millrace adds that column, which gives each row's source file, if a query uses it.
  public List<String> statementsHidingFilename(Set<String> names) {
    return IntStream.range(0, statements.size())
        .mapToObj(i -> HiddenFilename.rewrite(statements.get(i), tableTokens.get(i), names))
        .toList();
  }

  /// Whether the last statement is an EXPLAIN.
  public boolean explains() {
    return explains;
  }

  /// The file names that are used in place of a table, as in `FROM 'mr://lab/a.csv'`.
  public List<StoredName> tables() {
    return List.copyOf(tables);
  }

  /// The file names that are passed to DuckDB's own reader functions.
  public List<StoredName> rawFiles() {
    return List.copyOf(rawFiles);
  }

  /// The subset of [#rawFiles] whose rows are read by DuckDB's Parquet reader.
  public List<StoredName> rawParquet() {
    return List.copyOf(rawParquet);
  }

  /// Returns the query with the local path `name` replaced wherever it refers to files. Ordinary
  /// string literals with the same text are left unchanged: in `FROM 'a.csv' WHERE x = 'a.csv'`,
  /// only the first is replaced.
  ///
  /// To test one occurrence, this method replaces it with a made-up probe path and analyses the
  /// resulting query. If the probe appears among that query's file names, the occurrence refers to
  /// files.
  public static String replaceLocalPath(String sql, String name, String replacement) {
    String probe = "probe-" + Integer.toHexString(sql.hashCode()) + "/";
    Map<Token, String> uses = new LinkedHashMap<>();
    for (Token token : Token.split(sql)) {
      if (token.value().equals(name)
          && new QueryText(Token.replace(sql, Map.of(token, SqlQuotes.string(probe))))
              .fileNames().stream().anyMatch(found -> found.text().equals(probe))) {
        uses.put(token, SqlQuotes.string(replacement));
      }
    }
    return Token.replace(sql, uses);
  }

  /// The names of [#tables] and [#rawFiles], each once.
  public List<StoredName> fileNames() {
    return Stream.concat(tables.stream(), rawFiles.stream()).distinct().toList();
  }

  /// Whether the result depends only on the text and the files.
  public boolean isRepeatable() {
    return repeatable;
  }

  /// Whether the query has the name `filename` anywhere outside a string literal.
  public boolean mentionsFilename() {
    return mentionsFilename;
  }

  /// Whether the query passes a file to DuckDB's own CSV reader, because it calls `read_csv` with
  /// options or a list. Other calls are removed by [#withoutPlainReaders].
  public boolean readsRawCsv() {
    return readsRawCsv;
  }

  private static List<List<Token>> splitStatements(List<Token> tokens) {
    List<List<Token>> all = new ArrayList<>();
    for (int i = 0, first = 0; i <= tokens.size(); i++) {
      if (i == tokens.size() || tokens.get(i).is(";")) {
        all.add(tokens.subList(first, i));
        first = i + 1;
      }
    }
    all.removeIf(List::isEmpty);
    if (all.isEmpty()) {
      throw invalid("it is empty", "use a value such as select * from 'mr://BUCKET/KEY'");
    }
    return all;
  }

  /// Checks that a statement is of a kind that is allowed at its position in the query.
  ///
  /// @param first the statement's first token
  /// @param last whether this is the query's last statement
  private static void requireKind(Token first, boolean last) {
    if (!(last ? RESULT_KEYWORDS : SETUP_KEYWORDS).contains(first.keyword())) {
      String start = "begins with '" + Text.printable(first.value()) + "'";
      throw last
          ? invalid("its last statement " + start, "end the query with a SELECT")
          : invalid(
              "a statement before the last " + start,
              "earlier statements can only CREATE tables or macros, or SET the time zone");
    }
  }

  /// Returns the text of one statement, in which each `read_csv('a.csv')` call without options is
  /// replaced by just `'a.csv'`. Millrace then determines the CSV dialect, instead of letting
  /// DuckDB guess it.
  ///
  /// @param sql the whole query
  /// @param tokens the statement's tokens
  private String withoutPlainReaders(String sql, List<Token> tokens) {
    var text = new StringBuilder();
    // The offset in `sql` up to which the statement has been written to `text`.
    int copied = tokens.getFirst().start();
    // Look for four consecutive tokens: the function, `(`, a file name and `)`.
    for (int i = 0; i + 3 < tokens.size(); i++) {
      Token name = tokens.get(i + 2);
      if (CSV_READERS.contains(tokens.get(i).name())
          && tokens.get(i + 1).is("(")
          && (name.value().startsWith(StoredName.SCHEME) || localPaths.isLocalPath(name))
          && tokens.get(i + 3).is(")")) {
        text.append(sql, copied, tokens.get(i).start())
            .append(SqlQuotes.string(name.value()))
            .append(' ');
        copied = tokens.get(i + 3).end();
      }
    }
    return text.append(sql, copied, tokens.getLast().end()).toString();
  }

  /// Collects the file names in a statement, and returns the statement in the form that the engine
  /// needs. The only change concerns local paths that are passed to DuckDB's reader functions: each
  /// is replaced by the path of its uploaded copy.
  private String scan(String sql) {
    Map<Token, String> copies = new LinkedHashMap<>();
    List<Token> tokens = Token.split(sql);
    Deque<Scope> scopes =
        new ArrayDeque<>(List.of(new Scope(/* function= */ "", /* listsTables= */ false)));
    // Whether the previous token put the current one in a table's place.
    boolean tableFollows = false;
    String previousName = "";
    for (int i = 0; i < tokens.size() && !scopes.isEmpty(); i++) {
      Token token = tokens.get(i);
      Scope scope = scopes.element();
      // The first branch takes any `mr://` name, and also a local path or `'{}'` in a table's
      // place. The second takes a local path in the first argument of a reader function.
      if (token.value().startsWith(StoredName.SCHEME)
          || (tableFollows && localPaths.isLocalPath(token))
          || (tableFollows && sql.startsWith("'" + StoredName.INPUTS + "'", token.start()))) {
        addName(token.value(), tableFollows, scope);
        if (tableFollows) {
          tableTokens.getLast().add(i);
        }
      } else if (scope.firstArgument
          && READER.matcher(scope.function).matches()
          && isWholeArgument(tokens, i)
          && localPaths.isLocalPath(token)) {
        addName(token.value(), /* asTable= */ false, scope);
        copies.put(token, SqlQuotes.string(StoredName.enginePath(token.value())));
      }
      inspectToken(previousName, token);
      // The FROM in `IS DISTINCT FROM` or in `extract(year FROM day)` doesn't introduce a table.
      boolean beforeTable =
          BEFORE_TABLE.contains(token.keyword())
              && !previousName.equals("distinct")
              && !CALLS_WITH_FROM.contains(scope.function);
      // Update the scopes. A comma ends the first argument, unless it is inside a list. A FROM
      // starts a list of tables, and a keyword such as WHERE ends it.
      switch (token.keyword()) {
        case "(" -> scopes.push(new Scope(previousName, tableFollows));
        case "[" -> scopes.push(scope.innerList());
        case "," -> scope.firstArgument &= scope.list;
        case ")", "]" -> scopes.pop();
        case "from" -> scope.listsTables |= beforeTable;
        default -> scope.listsTables &= !AFTER_TABLES.contains(token.keyword());
      }
      // Decide whether the next token is in a table's place. That is true of `t` in `FROM t` or
      // `JOIN t`, in `FROM (t JOIN u)`, in `FROM a, t`, and in DuckDB's `FROM alias: t`.
      tableFollows =
          beforeTable
              || (token.is("(") && tableFollows)
              || (scope.listsTables && (token.is(",") || token.is(":")));
      previousName = token.name();
    }
    if (scopes.size() != 1) {
      throw invalid("its brackets do not match", "check for a missing or extra bracket");
    }
    return Token.replace(sql, copies);
  }

  /// Whether the token at index `at` is an entire argument or list element, with a bracket or comma
  /// on each side. It isn't if it is part of an expression, such as `'data/' || name`.
  private static boolean isWholeArgument(List<Token> tokens, int at) {
    return tokens.get(at - 1).keyword().matches("[(\\[,]")
        && at + 1 < tokens.size()
        && tokens.get(at + 1).keyword().matches("[)\\],]");
  }

  /// Records a file name as a table if `asTable` is true, or else as a raw file if it is inside a
  /// call to a reader function. Anywhere else, it is an ordinary string and is ignored.
  private void addName(String name, boolean asTable, Scope scope) {
    if (asTable) {
      tables.add(StoredName.parse(name));
    } else if (READER.matcher(scope.function).matches()) {
      if (name.contains("[")) {
        throw invalid(
            scope.function + " would treat the [ in a file name as a wildcard",
            "write ? in its place");
      }
      rawFiles.add(StoredName.parse(name));
      if (PARQUET_READERS.contains(scope.function)) {
        rawParquet.add(StoredName.parse(name));
      }
      readsRawCsv |= CSV_READERS.contains(scope.function);
    }
  }

  /// Notes whether a token mentions the `filename` column, or makes the result unrepeatable: a word
  /// such as `current_date`, a call such as `random(`, or `USING SAMPLE`.
  private void inspectToken(String previousName, Token token) {
    mentionsFilename |= token.name().equals("filename");
    repeatable &=
        !VOLATILE_WORD.matcher(token.name()).matches()
            && !(token.is("(") && VOLATILE_CALL.matcher(previousName).matches())
            && !(token.is("sample") && previousName.equals("using"));
  }

  private static Set<String> words(String list) {
    return Set.of(list.split(" "));
  }

  static MillraceException invalid(String why, String remedy) {
    return MillraceException.invalid("query: " + why + ": " + remedy);
  }
}

package dev.millrace.sql.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.program.Subprocess;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import org.duckdb.DuckDBConnection;

/// The main class of the sandboxed DuckDB process. It serves requests from an [Engine] until its
/// standard input ends. So that it starts quickly, it uses only the JDK and DuckDB, and makes no
/// decisions of its own.
///
/// ```
/// request                     response
/// PING
/// EXECUTE  statement          (ROW first-cell second-cell)…  DONE or FAILED message
/// BIND     statement  value   DONE or FAILED message
/// WRITE    name  block… ""    DONE or FAILED message
/// READ     name               length of eight bytes, content
/// ```
///
/// Each upper-case word is one byte, and each string and block is preceded by a four-byte length.
/// `EXECUTE` returns rows only for `DESCRIBE`, `SELECT` and `EXPLAIN`, and only their first two
/// cells. `BIND` runs a statement with `value` as its only parameter. `WRITE` and `READ` transfer a
/// file to and from this process's folder, and an empty block ends the file of a `WRITE`.
public final class EngineMain {
  static final int PING = 0;
  static final int EXECUTE = 1;
  static final int WRITE = 2;
  static final int READ = 3;
  static final int ROW = 4;
  static final int DONE = 5;
  static final int FAILED = 6;
  static final int BIND = 10;

  /// The folder of scratch files, relative to the working folder.
  static final String SCRATCH = "scratch/";

  /// The maximum length of a string in a response, in characters.
  static final int MAX_CHARS = 1 << 14;

  private static final String WARM_UP_FILE = SCRATCH + "warm-up";

  /// Statements that preload the code and tables that most queries need, without leaving any state
  /// behind.
  private static final String[] WARM_UP = {
    "SET TimeZone = 'UTC'",
    "COPY (SELECT 1 a) TO '" + WARM_UP_FILE + "' (FORMAT csv)",
    "DESCRIBE FROM read_csv('" + WARM_UP_FILE + "')",
    "SELECT a::VARCHAR, avg(a) FROM read_csv('" + WARM_UP_FILE + "') GROUP BY ALL ORDER BY ALL",
  };

  private final DataInputStream in =
      new DataInputStream(System.in); // NOLINT: the pipe from the worker
  private final DataOutputStream out =
      new DataOutputStream(
          new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16));

  private EngineMain() {}

  /// Runs the engine. The arguments are DuckDB settings, as alternating names and values.
  public static void main(String[] settings) throws Exception {
    Files.createDirectory(Path.of(SCRATCH));
    String inputs = System.getenv(Subprocess.INPUTS); // NOLINT: the sandbox sets it
    if (inputs != null) {
      // Link the name `mr:` to the folder with the input files. DuckDB can then open
      // `mr://BUCKET/KEY` as the ordinary relative path `mr:/BUCKET/KEY`.
      Files.createSymbolicLink(Path.of("mr:"), Path.of(inputs));
    }
    var properties = new Properties();
    for (int i = 0; i < settings.length; i += 2) {
      properties.setProperty(settings[i], settings[i + 1]);
    }
    // Open an in-memory database. `false` means that it isn't read-only.
    Connection database = DuckDBConnection.newConnection("jdbc:duckdb:", false, properties);
    var engine = new EngineMain();
    engine.warmUp(database);
    engine.serve(database);
    Runtime.getRuntime().halt(0); // NOLINT: nothing is left to save
  }

  /// Runs the warm-up statements while waiting for the first request.
  private void warmUp(Connection database) throws IOException {
    for (String sql : WARM_UP) {
      if (in.available() > 0) {
        break;
      }
      try (Statement statement = database.createStatement()) {
        if (statement.execute(sql)) {
          for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
            rows.getString(1);
          }
        }
      } catch (SQLException _) {
        // The resource limits are too tight. The real query will fail too, and report that.
        break;
      }
    }
    Files.deleteIfExists(Path.of(WARM_UP_FILE));
  }

  private void serve(Connection database) throws IOException {
    for (int request = in.read(); request >= 0; request = in.read()) {
      switch (request) {
        case PING -> {}
        case EXECUTE -> execute(database, readText());
        case BIND -> bind(database, readText(), readText());
        case WRITE -> write(Path.of(readText()));
        case READ -> read(Path.of(readText()));
        default -> throw new IOException("unknown request");
      }
      out.flush();
    }
  }

  private void execute(Connection database, String sql) throws IOException {
    try (Statement statement = database.createStatement()) {
      if (statement.execute(sql)) {
        ResultSet rows = statement.getResultSet();
        // Other statements can have a result set too, but their rows aren't sent.
        boolean returnsRows =
            sql.startsWith("DESCRIBE") || sql.startsWith("SELECT") || sql.startsWith("EXPLAIN");
        while (rows.next() && returnsRows) {
          out.write(ROW);
          writeText(rows.getString(1));
          writeText(rows.getString(2));
        }
      }
      out.write(DONE);
    } catch (SQLException e) {
      fail(e);
    }
  }

  private void bind(Connection database, String sql, String value) throws IOException {
    try (PreparedStatement statement = database.prepareStatement(sql)) {
      statement.setString(1, value);
      statement.execute();
      out.write(DONE);
    } catch (SQLException e) {
      fail(e);
    }
  }

  private void write(Path path) throws IOException {
    byte[] block = readBlock();
    try (OutputStream file = Files.newOutputStream(path)) {
      for (; block.length > 0; block = readBlock()) {
        file.write(block);
      }
    } catch (IOException e) {
      // Discard the rest of the file's blocks, so that they aren't mistaken for the next request.
      while (block.length > 0) {
        block = readBlock();
      }
      fail(e);
      return;
    }
    out.write(DONE);
  }

  private void read(Path path) throws IOException {
    out.writeLong(Files.size(path));
    try (InputStream file = Files.newInputStream(path)) {
      file.transferTo(out);
    }
  }

  private void fail(Exception why) throws IOException {
    out.write(FAILED);
    writeText(String.valueOf(why.getMessage()));
  }

  private byte[] readBlock() throws IOException {
    return in.readNBytes(in.readInt());
  }

  private String readText() throws IOException {
    return new String(readBlock(), UTF_8);
  }

  private void writeText(String text) throws IOException {
    byte[] bytes = text.substring(0, Math.min(text.length(), MAX_CHARS)).getBytes(UTF_8);
    out.writeInt(bytes.length);
    out.write(bytes);
  }
}

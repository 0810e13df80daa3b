package dev.millrace.console.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.http.Exchange;
import dev.millrace.http.Response;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;

/// Serves the stylesheet, icons and scripts at `/assets/NAME`. They come from the `assets` resource
/// folder and from WebJars. Each is read and compressed once, on first use.
public final class Assets {
  private static final Map<String, String> TYPES =
      Map.of(
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "svg", "image/svg+xml");

  /// Matches indentation, and comments that begin a line. They are removed from our stylesheet and
  /// scripts, which every first view downloads. Only the text of a multi-line template literal
  /// could be affected, and `AssetsTest` forbids those.
  private static final Pattern LAYOUT = Pattern.compile("(?m)^ *(?:/\\*(?s:.*?)\\*/|//.*)|^ +");

  private record WebJarFile(String artifact, String path) {}

  private static final Map<String, WebJarFile> WEB_JARS =
      Map.of(
          "htmx.js", new WebJarFile("htmx.org", "dist/htmx.min.js"),
          "uplot.js", new WebJarFile("uplot", "dist/uPlot.iife.min.js"),
          "uplot.css", new WebJarFile("uplot", "dist/uPlot.min.css"));

  @SuppressWarnings("ArrayRecordComponent") // the arrays are only sent, never compared
  private record Asset(String type, String version, byte[] plain, byte[] gzipped) {}

  private static final Map<String, Asset> LOADED = new ConcurrentHashMap<>();

  private Assets() {}

  /// Returns an asset's versioned URL, which browsers may cache for a year.
  public static String url(String name) {
    return "/assets/" + name + "?v=" + asset(name).version;
  }

  /// Returns an asset's content, for a page that can't load it.
  public static String text(String name) {
    return new String(asset(name).plain, UTF_8);
  }

  /// Sends an asset. If the URL doesn't contain the current version, browsers must revalidate it on
  /// each use.
  static void serve(Exchange exchange, String name) {
    Asset asset = asset(name);
    boolean versioned = exchange.rawQuery().equals("v=" + asset.version);
    boolean gzip = exchange.header("Accept-Encoding").orElse("").contains("gzip");
    String tag = "W/\"" + asset.version + "\"";
    Map<String, String> headers = new HashMap<>();
    headers.put("Content-Type", asset.type);
    headers.put("X-Content-Type-Options", "nosniff");
    headers.put("Cache-Control", versioned ? "max-age=31536000, immutable" : "no-cache");
    headers.put("ETag", tag);
    headers.put("Vary", "Accept-Encoding");
    if (exchange.header("If-None-Match").orElse("").equals(tag)) {
      exchange.respond(new Response(304, headers, new byte[0]));
      return;
    }
    if (gzip) {
      headers.put("Content-Encoding", "gzip");
    }
    exchange.respond(new Response(200, headers, gzip ? asset.gzipped : asset.plain));
  }

  private static Asset asset(String name) {
    if (!name.matches("[a-z-]{1,40}\\.(?:css|js|svg)")) {
      throw missing(name);
    }
    return LOADED.computeIfAbsent(name, Assets::load);
  }

  private static Asset load(String name) {
    try {
      WebJarFile file = WEB_JARS.get(name);
      byte[] plain =
          read(name, file == null ? "/dev/millrace/console/assets/" + name : locate(name, file));
      if (file == null && !name.endsWith(".svg")) {
        plain = LAYOUT.matcher(new String(plain, UTF_8)).replaceAll("").getBytes(UTF_8);
      }
      ByteArrayOutputStream gzipped = new ByteArrayOutputStream();
      try (GZIPOutputStream out = new GZIPOutputStream(gzipped)) {
        out.write(plain);
      }
      CRC32C checksum = new CRC32C();
      checksum.update(plain);
      String type = Objects.requireNonNull(TYPES.get(name.substring(name.indexOf('.') + 1)));
      return new Asset(type, Long.toHexString(checksum.getValue()), plain, gzipped.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String locate(String name, WebJarFile file) throws IOException {
    Properties pom = new Properties();
    String path = "/META-INF/maven/org.webjars.npm/" + file.artifact + "/pom.properties";
    pom.load(new ByteArrayInputStream(read(name, path)));
    return String.join(
        "/", "/META-INF/resources/webjars", file.artifact, pom.getProperty("version"), file.path);
  }

  private static byte[] read(String name, String resource) throws IOException {
    try (InputStream in = Assets.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw missing(name);
      }
      return in.readAllBytes();
    }
  }

  private static MillraceException missing(String name) {
    return new MillraceException(
        ErrorCode.NO_SUCH_FILE,
        "asset '" + Text.printable(name) + "': no such file: reload the page");
  }
}

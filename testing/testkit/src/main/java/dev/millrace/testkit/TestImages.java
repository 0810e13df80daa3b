package dev.millrace.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Digests;
import dev.millrace.base.Text;
import dev.millrace.model.image.ImageInfo;
import dev.millrace.model.image.ImageSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

/// Builds container images without a network. The BusyBox images require the tag `needs:busybox`.
public final class TestImages {
  /// The architecture of this machine, as images name it.
  public static final String ARCHITECTURE = ImageInfo.architectureOf(System.getProperty("os.arch"));

  private static final String BUSYBOX = "/bin/busybox";
  private static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private TestImages() {}

  /// Writes `busybox.tar` in a folder, as `docker save busybox` would.
  public static Path busybox(Path folder) throws IOException {
    List<byte[]> layers = List.of(withBusybox(new TestTar(), "").bytes());
    String settings = "{\"Env\":[\"PATH=%s\"],\"Cmd\":[\"sh\"]}".formatted(PATH);
    return Files.write(
        folder.resolve("busybox.tar"),
        dockerSave("busybox:latest", config(ARCHITECTURE, settings, layers), layers));
  }

  /// The BusyBox image in the form in which it is stored.
  public static byte[] storedBusybox() {
    return storedBusybox(
        new ImageSettings(ARCHITECTURE, Map.of("PATH", PATH), List.of(), List.of("sh"), "/"));
  }

  /// The BusyBox image in the form in which it is stored, with other settings.
  public static byte[] storedBusybox(ImageSettings settings) {
    TestTar tar =
        new TestTar()
            .file(ImageSettings.ENTRY, settings.encode())
            .file(ImageSettings.CONFIG_ENTRY, "{}")
            .folder(ImageSettings.ROOT);
    return gzip(withBusybox(tar, ImageSettings.ROOT + "/").bytes());
  }

  /// The metadata to store with [#storedBusybox()].
  public static Map<String, String> metadata() {
    String id = digest("{}".getBytes(UTF_8));
    return new ImageInfo(ARCHITECTURE, id, List.of(), List.of("docker.io/library/busybox:latest"))
        .metadata();
  }

  private static TestTar withBusybox(TestTar tar, String root) {
    try {
      for (String folder : List.of("bin", "etc", "tmp", "usr", "usr/bin")) {
        tar.folder(root + folder);
      }
      tar.file(root + "etc/passwd", "root:x:0:0:root:/root:/bin/sh\n");
      tar.entry(root + "bin/busybox", '0', 0755, "", Files.readAllBytes(Path.of(BUSYBOX)));
      byte[] programs = Tool.run(null, new byte[0], List.of(BUSYBOX, "--list")).output();
      new String(programs, UTF_8)
          .lines()
          .filter(name -> !name.equals("busybox"))
          .forEach(name ->
              tar.entry(root + "bin/" + name, '1', 0755, root + "bin/busybox", new byte[0]));
      return tar.symlink(root + "usr/bin/env", "/bin/env");
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("BusyBox can't be read: install busybox-static", e);
    }
  }

  /// The configuration of an image with these uncompressed layers.
  ///
  /// @param settings a JSON object with fields such as `Env` and `Cmd`
  public static byte[] config(String architecture, String settings, List<byte[]> layers) {
    return """
    {"architecture":"%s","os":"linux","config":%s,"rootfs":{"type":"layers","diff_ids":%s}}
    """
        .formatted(architecture, settings, array(layers.stream().map(TestImages::digest).toList()))
        .getBytes(UTF_8);
  }

  /// An archive of one image, in the format of `docker save`.
  public static byte[] dockerSave(String reference, byte[] config, List<byte[]> layers) {
    TestTar tar = new TestTar();
    List<String> names = new ArrayList<>();
    for (byte[] layer : layers) {
      names.add(hex(layer) + ".tar");
      tar.file(names.getLast(), layer);
    }
    return tar.file(hex(config) + ".json", config)
        .file(
            "manifest.json",
            "[{\"Config\":\"%s.json\",\"RepoTags\":[\"%s\"],\"Layers\":%s}]"
                .formatted(hex(config), reference, array(names)))
        .bytes();
  }

  private static String array(List<String> texts) {
    return texts.stream().map(text -> '"' + text + '"').collect(Collectors.joining(",", "[", "]"));
  }

  /// The digest of a blob, in the form `sha256:…`.
  public static String digest(byte[] blob) {
    return "sha256:" + hex(blob);
  }

  private static String hex(byte[] blob) {
    return Text.hex(Digests.sha256().digest(blob));
  }

  public static byte[] gzip(byte[] bytes) {
    var compressed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(compressed)) {
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.toByteArray();
  }
}

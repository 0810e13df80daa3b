package dev.millrace.system.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.TestImages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Builds a small container image from this machine's Debian files, which needs no network.
final class DebianImage {
  /// Copies the files in `$FILES` and their libraries into a root with Debian's usual links.
  private static final String LAYER =
      """
      set -e
      root=$(mktemp -d -p .)
      chmod 755 "$root"
      for name in bin lib lib64; do mkdir -p "$root/usr/$name"; ln -s "usr/$name" "$root/$name"; done
      files="/etc/debian_version /usr/bin/sh /usr/bin/bash $FILES"
      libraries=$(find -H $files -type f '(' -name '*.so' -o -path '/usr/bin/*' ')' -exec ldd {} + |
        grep -o '/[^ ]* (' | tr -d ' (' | sed 's|^/lib|/usr/lib|' | sort -u)
      tar -c -h --ignore-failed-read --exclude test --exclude 'config-*' $files $libraries | tar -x -C "$root"
      tar -c -C "$root" . > layer.tar
      """;

  private DebianImage() {}

  /// Writes `debian.tar` in the working folder, as `docker save` would.
  ///
  /// @param files absolute paths or shell patterns, in addition to the shells
  static Path write(Cli cli, String files) throws Exception {
    Cli.Result built = cli.shell(Map.of("FILES", files), LAYER);
    assertThat(built.status()).as(built.err()).isZero();
    List<byte[]> layers = List.of(Files.readAllBytes(cli.work().resolve("layer.tar")));
    String settings = "{\"Env\":[\"PATH=/usr/bin\",\"TOOL_HOME=/opt/my tool\"]}";
    byte[] config = TestImages.config(TestImages.ARCHITECTURE, settings, layers);
    return Files.write(
        cli.work().resolve("debian.tar"), TestImages.dockerSave("debian:latest", config, layers));
  }
}

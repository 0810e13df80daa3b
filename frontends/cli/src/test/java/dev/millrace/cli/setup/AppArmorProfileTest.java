package dev.millrace.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AppArmorProfileTest {
  @TempDir Path root;

  /// @param parser the script that stands in for `apparmor_parser`
  private AppArmorProfile machine(String restricted, String parser) throws IOException {
    Files.createDirectories(root.resolve("etc/apparmor.d"));
    Path kernel = Files.createDirectories(root.resolve("proc/sys/kernel"));
    Files.writeString(kernel.resolve("apparmor_restrict_unprivileged_userns"), restricted + "\n");
    Path tool = Files.writeString(root.resolve("apparmor_parser"), "#!/bin/sh\n" + parser);
    Files.setPosixFilePermissions(tool, PosixFilePermissions.fromString("rwx------"));
    return new AppArmorProfile(
        root, new SystemTools(OutputStream.nullOutputStream(), root.toString()));
  }

  @Test
  void itIsOfferedAndInstalledOnlyWhenAsked() throws IOException {
    AppArmorProfile profile = machine("1", "cp \"$2\" " + root.resolve("loaded"));
    assertThat(profile.installOrSuggest(false).orElseThrow()).contains("setup --apparmor");
    assertThat(root.resolve("etc/apparmor.d")).isEmptyDirectory();
    assertThat(profile.installOrSuggest(true)).isPresent();
    assertThat(root.resolve("loaded"))
        .content()
        .contains("profile bwrap /usr/bin/bwrap", "userns,");
    assertThat(profile.installOrSuggest(false)).isEmpty();
  }

  @Test
  void nothingStaysWhereItIsNeedlessOrRefused() throws IOException {
    assertThat(machine("0", "exit 0").installOrSuggest(true)).isEmpty();
    assertThatThrownBy(() -> machine("1", "exit 1").installOrSuggest(true))
        .hasMessageContaining("apparmor_parser");
    assertThat(root.resolve("etc/apparmor.d")).isEmptyDirectory();
  }

  @Test
  void mountRulesAreAddedOnceAndKeepTheAdministratorsOwn() throws IOException {
    var fuse =
        new FusermountProfile(
            root, new SystemTools(OutputStream.nullOutputStream(), root.toString()));
    Path home = Files.createDirectories(root.resolve("my home")).toRealPath();
    Path link = Files.createSymbolicLink(root.resolve("link"), home);
    Files.createDirectories(root.resolve("sys/kernel/security/apparmor"));
    machine("0", "exit 1");
    assertThat(fuse.installOrSuggest(true, link)).isEmpty();

    Files.writeString(
        root.resolve("etc/apparmor.d/fusermount3"), "include if exists <local/fusermount3>");
    Path local =
        Files.createDirectories(root.resolve("etc/apparmor.d/local")).resolve("fusermount3");
    Files.writeString(local, "umount /srv/,");
    assertThat(fuse.installOrSuggest(false, link).orElseThrow())
        .contains("unencrypted", "setup --apparmor");
    assertThatThrownBy(() -> fuse.installOrSuggest(true, link))
        .hasMessageContaining("apparmor_parser");
    assertThat(local).hasContent("umount /srv/,");

    machine("0", "exit 0");
    assertThat(fuse.installOrSuggest(true, link)).isPresent();
    assertThat(local)
        .content()
        .startsWith("umount /srv/,\n")
        .contains("-> \"" + home + "/sandbox/**/\",");
    assertThat(fuse.installOrSuggest(true, link)).isEmpty();
  }
}

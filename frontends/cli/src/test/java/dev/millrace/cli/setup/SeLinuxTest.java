package dev.millrace.cli.setup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SeLinuxTest {
  @TempDir Path root;

  @ParameterizedTest
  @CsvSource({
    "1, user_home_t, restorecon",
    "1, admin_home_t, restorecon",
    "1, user_tmp_t, restorecon",
    "1, usr_t, systemctl",
    "0, user_home_t, systemctl"
  })
  void aFailedStartIsBlamedOnSeLinuxOnlyForALabelThatItBlocks(
      String enforce, String label, String advice) throws IOException {
    write("sys/fs/selinux", "enforce", enforce);
    write("deploy", "millrace-node.service", "");
    write("bin", "stat", "#!/bin/sh\necho unconfined_u:object_r:" + label + ":s0");
    write("bin", "systemctl", "#!/bin/sh\n[ $1 != enable ]");
    var tools = new SystemTools(OutputStream.nullOutputStream(), root.resolve("bin").toString());
    var service = new NodeService(root, tools, root.resolve("millrace"), Optional.empty());

    assertThatThrownBy(service::start).hasMessageContaining(advice);
  }

  private void write(String folder, String name, String text) throws IOException {
    Path file =
        Files.writeString(Files.createDirectories(root.resolve(folder)).resolve(name), text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}

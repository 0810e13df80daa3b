package dev.millrace.system.s3;

import dev.millrace.testkit.Await;
import dev.millrace.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A real MinIO on a free port of this machine.
public final class MinioServer implements AutoCloseable {
  static final String USER = "importer";
  static final String PASSWORD = "only-for-this-test";

  private final String address = "127.0.0.1:" + FreePorts.next();
  private final Process process;

  /// Starts it with its data and its log in `folder`, and waits until it answers.
  public MinioServer(Path folder) throws Exception {
    Path log = folder.resolve("minio.log");
    Map<String, String> variables =
        Map.of(
            "MINIO_ROOT_USER", USER,
            "MINIO_ROOT_PASSWORD", PASSWORD,
            "MINIO_UPDATE", "off",
            "MINIO_BROWSER", "off",
            "MINIO_CI_CD", "on");
    List<String> command =
        List.of(
            OutsideTools.conda().resolve("minio").toString(),
            "server",
            "--address=" + address,
            "minio-data");
    process =
        OutsideTools.isolated(folder, variables, command)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      Await.until("MinIO", () -> Files.readString(log), text -> text.contains("API:"));
    } catch (Exception | AssertionError e) {
      close();
      throw e;
    }
  }

  String url() {
    return "http://" + address;
  }

  /// The environment that the trial run in `docs/s3.md` asks for, with the AWS CLI on the `PATH`.
  public Map<String, String> tutorialVariables() throws Exception {
    return Map.of(
        "MINIO",
        url(),
        "AWS_ACCESS_KEY_ID",
        USER,
        "AWS_SECRET_ACCESS_KEY",
        PASSWORD,
        "AWS_EC2_METADATA_DISABLED",
        "true",
        "AWS_CONFIG_FILE",
        "/dev/null",
        "AWS_SHARED_CREDENTIALS_FILE",
        "/dev/null",
        "no_proxy",
        "127.0.0.1",
        "PATH",
        OutsideTools.conda() + ":" + System.getenv("PATH"));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}

package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;

/// Each method makes a request, checks its status, and returns its body. A request is a path and
/// further arguments of curl, as words of the shell.
record Curl(Cli cli, OldHome old, int apiPort, int s3Port) {
  String api(int status, String request) throws Exception {
    return send(status, apiPort, request);
  }

  String withToken(int status, String request) throws Exception {
    return api(status, request + " --oauth2-bearer " + old.fact("token"));
  }

  String asHome(int status, String request) throws Exception {
    return api(status, request + " --oauth2-bearer $(cat home/token)");
  }

  String unsigned(int status, String request) throws Exception {
    return send(status, s3Port, request);
  }

  String signed(int status, String request) throws Exception {
    return signedBy(old.fact("key"), status, request);
  }

  /// @param key as `ID:SECRET`
  String signedBy(String key, int status, String request) throws Exception {
    String signature =
        " -H Content-Type:text/plain -H x-amz-content-sha256:UNSIGNED-PAYLOAD"
            + " --aws-sigv4 aws:amz:us-east-1:s3 -u ";
    return unsigned(status, request + signature + "'" + key + "'");
  }

  private String send(int status, int port, String request) throws Exception {
    Cli.Result result =
        cli.shell(
            "curl -sS --noproxy '*' -w '%{stderr}%{http_code}' http://127.0.0.1:" + port + request);
    assertThat(result.err()).as("%s: %.500s", request, result.out()).isEqualTo("" + status);
    return result.out();
  }
}

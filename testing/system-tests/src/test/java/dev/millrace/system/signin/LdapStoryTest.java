package dev.millrace.system.signin;

import static dev.millrace.system.signin.OutsideServer.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.client.Millrace;
import dev.millrace.client.login.KnownServers;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.BeginSecondFactor;
import dev.millrace.client.remote.RemoteMillrace;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FreePorts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// OpenLDAP for the staff, and a local administrator, all with codes from `oathtool`.
@Tag("needs:ldap")
@Tag("needs:openssl")
@Tag("needs:curl")
@Tag("needs:oathtool")
final class LdapStoryTest {
  /// With `bind_anon_dn`, a name with an empty password binds successfully.
  private static final String SLAPD =
      """
      mkdir db
      cat > slapd.conf << END
      include /etc/ldap/schema/core.schema
      include /etc/ldap/schema/cosine.schema
      include /etc/ldap/schema/inetorgperson.schema
      include /etc/ldap/schema/nis.schema
      moduleload back_mdb
      moduleload ppolicy
      allow bind_anon_dn
      TLSCertificateFile $PWD/server.pem
      TLSCertificateKeyFile $PWD/server.key
      database mdb
      suffix dc=lab
      rootdn cn=root,dc=lab
      rootpw secret
      directory $PWD/db
      END
      entry() { printf '%s\\n' "$@" ''; }
      {
        entry 'dn: dc=lab' 'objectClass: domain'
        for name in anna bert; do
          entry "dn: uid=$name,dc=lab" 'objectClass: inetOrgPerson' "cn: Dr $name" 'sn: x' \
            "mail: $name@lab.example" 'userPassword: pässword'
        done
        entry 'dn: uid=carl,dc=lab' 'objectClass: account' 'objectClass: shadowAccount' 'shadowExpire: 1'
        entry 'dn: uid=dora,dc=lab' 'objectClass: account' 'pwdEndTime: 20200101000000Z'
        entry 'dn: cn=Ward 3,dc=lab' 'objectClass: groupOfNames' 'member: uid=anna,dc=lab'
      } | slapadd -f slapd.conf
      exec slapd -d none -f slapd.conf -h "ldap://127.0.0.1:$PORT ldap://127.0.0.2:$PORT"
      """;

  private static String settings(int port, String authority) {
    return """
    [sign-in]
    second-factor = "everyone"
    [ldap]
    url = "ldap://127.0.0.2:%d"
    start-tls = "on"
    users = ["everyone"]
    groups = ["Ward 3 -> nurses"]
    check-seconds = 1
    authority = '''
    %s'''
    """
        .formatted(port, authority);
  }

  @TempDir Path folder;

  @Test
  void theStaffComesFromTheDirectoryAndEveryoneNeedsACode() throws Exception {
    Cli cli = Cli.of(Files.createDirectory(folder.resolve("home")), folder);
    Cli pc = Cli.of(folder.resolve("pc"), folder);
    int ldapPort = FreePorts.next();
    int port = FreePorts.next();
    URI url = URI.create("http://127.0.0.1:" + port);
    String login = " | $MILLRACE login " + url + " --password-stdin --user ";
    try (var slapd =
        OutsideServer.start(
            cli,
            "NAME=IP:127.0.0.2 PORT=" + ldapPort + "\n" + OutsideServer.CERTIFICATES + SLAPD,
            "127.0.0.1",
            ldapPort)) {
      Files.writeString(
          cli.home().resolve("millrace.toml"),
          settings(ldapPort, Files.readString(folder.resolve("ca.pem"))));
      try (var _ = UpNode.start(cli, port);
          Millrace stranger = RemoteMillrace.anonymous(url, new KnownServers(pc.home()).tls(url))) {
        assertThat(run(cli, 0, "$MILLRACE sign-in test --user anna"))
            .contains(", encrypted", "joins nurses", "WARN   no local administrator");
        assertThat(run(cli, 1, "$MILLRACE sign-in test ldap.authority="))
            .contains("certificate is not accepted");
        assertThat(run(cli, 1, "$MILLRACE sign-in test ldap.url=ldap://localhost:" + ldapPort))
            .contains("use a host name listed in the certificate");
        assertThatThrownBy(() ->
                stranger.call(
                    AccountOperations.SIGN_IN,
                    new AccountOperations.SignIn("anna", "", Optional.empty())))
            .hasMessageContaining("wrong name or password");
        for (String expired : List.of("carl", "dora")) {
          assertThat(run(cli, 1, "$MILLRACE sign-in test --user " + expired))
              .contains("is disabled");
        }
        assertThat(
                run(
                    cli,
                    1,
                    "cat ca.pem home/tls/certificate.pem > system.pem; SSL_CERT_FILE=system.pem $MILLRACE --home other sign-in test"
                        + " ldap.start-tls=on ldap.url=ldap://127.0.0.2:"
                        + ldapPort
                        + " oidc.issuer=https://127.0.0.1:"
                        + port))
            .contains(", encrypted", "a valid OpenID Connect response");
        String code = enrol(stranger, cli, "anna", "pässword");
        assertThat(run(pc, 0, "echo pässword" + login + "Anna@lab.example" + code))
            .contains(" as anna;");
        String link =
            run(pc, 0, "$MILLRACE put ca.pem anna/file > /dev/null; $MILLRACE share anna/file")
                .lines()
                .findFirst()
                .orElseThrow();
        String fetch = "curl -s -o /dev/null -w '%{http_code}' " + link;
        assertThat(run(pc, 0, fetch)).isEqualTo("200");

        run(
            cli,
            0,
            "ldapdelete -x -H ldap://127.0.0.1:"
                + ldapPort
                + " -D cn=root,dc=lab -w secret uid=anna,dc=lab");
        Await.until("her link stops", () -> run(pc, 0, fetch), "404"::equals);
        assertThat(run(pc, 1, "$MILLRACE ls anna")).contains("log");

        slapd.process().destroyForcibly().waitFor();
        run(
            cli,
            0,
            "echo 'correct horse' | $MILLRACE users add root --role administrator --password-stdin");
        code = enrol(stranger, cli, "root", "correct horse");
        assertThat(run(pc, 1, "echo 'correct horse'" + login + "root")).contains("--code");
        run(pc, 0, "echo 'correct horse'" + login + "root" + code);
        assertThat(run(pc, 0, "$MILLRACE users ls"))
            .containsPattern("anna +user +suspended .*nurses.*Dr anna");
      }
    }
  }

  /// Sets a second factor up, and returns the option of `login` with its next code.
  private static String enrol(Millrace stranger, Cli cli, String name, String password)
      throws Exception {
    String oathtool =
        "oathtool --totp --base32 "
            + stranger
                .call(SignInOperations.BEGIN_SECOND_FACTOR, new BeginSecondFactor(name, password))
                .secret();
    stranger.call(
        SignInOperations.CONFIRM_SECOND_FACTOR,
        new AccountOperations.SignIn(
            name, password, Optional.empty(), Optional.of(run(cli, 0, oathtool))));
    return " --code $(" + oathtool + " --now '30 seconds')";
  }
}

package dev.millrace.system.signin;

import static dev.millrace.system.signin.OutsideServer.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A domain controller of Samba, of which only LDAP runs. Its ports are fixed, so it has an address
/// of loopback for itself, and needs root.
@Tag("release")
@Tag("needs:openssl")
@Tag("needs:root")
@Tag("needs:samba")
final class ActiveDirectoryTest {
  private static final String PASSWORD = "Correct-horse-7";
  private static final String SAMBA =
      """
      touch smb.conf
      samba-tool domain provision --configfile="$PWD/smb.conf" --targetdir="$PWD/dc" \
        --realm=LAB.TEST --domain=LAB --host-name=dc --host-ip="$HOST" --dns-backend=NONE \
        --option="interfaces=$HOST/8" --option='bind interfaces only=yes' \
        --option='vfs objects=dfs_samba4 acl_xattr xattr_tdb' --option="xattr_tdb:file=$PWD/xattr.tdb" \
        --option="pid directory=$PWD" --option="ncalrpc dir=$PWD/rpc" --option="log file=$PWD/log"
      exec samba --interactive --model=single -s dc/etc/smb.conf --option='server services=ldap' \
        --option="tls keyfile=$PWD/server.key" --option="tls certfile=$PWD/server.pem" \
        --option="tls cafile=$PWD/ca.pem"
      """;

  @TempDir Path folder;

  private final int port = FreePorts.next();

  @Test
  void accountsFollowTheDomain() throws Exception {
    Cli cli = Cli.of(folder.resolve("home"), folder);
    String host = "127.%d.%d.1".formatted(port >> 8, port & 0xff);
    try (var _ =
            OutsideServer.start(
                cli,
                "HOST=" + host + " NAME=IP:$HOST\n" + OutsideServer.CERTIFICATES + SAMBA,
                host,
                636);
        var _ = UpNode.start(cli, port)) {
      domain(
          "user add search " + PASSWORD,
          "user add anna " + PASSWORD + " --given-name=Anna --surname=Müller",
          "user add bert " + PASSWORD,
          "group add Ward",
          "group add Night",
          "group addmembers Ward Night",
          "group addmembers Night anna",
          "group addmembers 'Domain Admins' bert");
      run(
          cli,
          0,
          "echo "
              + PASSWORD
              + " > secret; $MILLRACE sign-in set ldap.url=ldaps://"
              + host
              + " ldap.authority=@ca.pem ldap.bind-dn=search@lab.test ldap.bind-password=@secret 'ldap.users=Domain Users' 'ldap.administrators=Domain Admins'"
              + " 'ldap.groups=CN=Ward,CN=Users,DC=lab,DC=test -> nurses' 'ldap.groups=Domain Users -> staff'");
      assertThat(run(cli, 0, "$MILLRACE sign-in test --user anna"))
          .contains("Active Directory", "joins nurses, staff");
      assertThat(
              run(
                  cli,
                  1,
                  "$MILLRACE sign-in test ldap.bind-password=@secret ldap.url=ldap://" + host))
          .contains("use ldaps://");
      assertThat(run(cli, 1, "$MILLRACE sign-in test --user 'dc$'"))
          .contains("doesn't match exactly one user");
      assertThat(login(0, "Anna@lab.test")).contains(" as anna;");
      assertThat(login(0, "LAB\\bert")).contains(" as bert;");
      assertThat(run(cli, 0, "$MILLRACE users ls"))
          .containsPattern("anna +user .*nurses,staff.*Anna Müller")
          .containsPattern("bert +administrator");

      domain(
          "ou add OU=Moved",
          "user move anna OU=Moved",
          "user rename anna --samaccountname=married");
      assertThat(login(0, "married")).contains(" as anna;");
      domain("user disable married", "user setexpiry bert --days=0");
      assertThat(run(cli, 0, "$MILLRACE sign-in check; $MILLRACE sign-in ls"))
          .containsPattern("anna +suspended")
          .containsPattern("bert +suspended");
      assertThat(login(1, "married")).contains("disabled");
      domain("user enable married");
      assertThat(login(0, "married")).contains(" as anna;");
    }
  }

  private void domain(String... commands) throws Exception {
    for (String command : commands) {
      run(
          Cli.of(folder, folder),
          0,
          "samba-tool " + command + " -s dc/etc/smb.conf -H dc/private/sam.ldb");
    }
  }

  private String login(int status, String name) throws Exception {
    return run(
        Cli.of(folder.resolve("pc"), folder),
        status,
        "$MILLRACE login http://127.0.0.1:"
            + port
            + " --password-stdin --user '"
            + name
            + "' < secret");
  }
}

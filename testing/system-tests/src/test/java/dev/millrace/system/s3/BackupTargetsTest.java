package dev.millrace.system.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.FreePorts;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Backups to the S3 servers of others, and to a disk with exFAT that fills up and is unplugged.
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("needs:exfat")
@Tag("needs:fuse")
@Tag("needs:loop")
@Tag("needs:micromamba")
@Tag("needs:procps")
final class BackupTargetsTest {

  /// Each test appends the start of its target, and calls `story`.
  private static final String STORY =
      """
      set -eux
      story() {
        mkdir in; for n in 0 100 5000 20000000; do head -c $n /dev/urandom > in/$n; done
        $MILLRACE mb lab; $MILLRACE put in/ lab/
        $MILLRACE backup init "$1" --json > key
        $MILLRACE backup run
        echo changed > in/100; $MILLRACE put in/100 lab/100
        $MILLRACE backup run "$1/" | grep 'added .* KiB'
        $MILLRACE backup prune --keep 1y | grep 'removed 1 snapshot'
        $MILLRACE backup verify
        $MILLRACE backup restore "$1" --recovery-key-stdin --home new < key
        $MILLRACE get lab/ -o out/ --home new; diff -r in out
        head -c 60000000 /dev/urandom | $MILLRACE put - lab/more
      }
      refused() { why=$1; shift; if "$@" 2> said; then return 1; fi; cat said; grep -q "$why" said; }
      patiently() { for _ in $(seq 300); do "$@" && return; sleep 0.2; done; return 1; }
      export AWS_ACCESS_KEY_ID=GK0123456789abcdef01234567 AWS_SECRET_ACCESS_KEY=$(printf %064d 7)
      """;

  @TempDir Path work;

  @Test
  @Tag("release")
  @Tag("fetch:s3-tools")
  void minio() throws Exception {
    run(
        OutsideTools.conda(),
        """
        HOME=$PWD MINIO_UPDATE=off MINIO_BROWSER=off MINIO_ROOT_USER=$AWS_ACCESS_KEY_ID \\
          MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY $TOOLS/minio server --address 127.0.0.1:$PORT data > log 2>&1 &
        trap "kill $!; wait" EXIT
        patiently grep -q API: log
        story "http://127.0.0.1:$PORT/backups/ward 3"
        refused 'check the access key' env AWS_SECRET_ACCESS_KEY=wrong $MILLRACE backup init http://127.0.0.1:$PORT/other
        """);
  }

  @Test
  @Tag("release")
  @Tag("fetch:s3-tools")
  void minioWithObjectLock() throws Exception {
    run(
        OutsideTools.conda(),
        """
        HOME=$PWD MINIO_UPDATE=off MINIO_BROWSER=off MINIO_ROOT_USER=$AWS_ACCESS_KEY_ID \\
          MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY $TOOLS/minio server --address 127.0.0.1:$PORT data > log 2>&1 &
        trap "kill $!; wait" EXIT
        patiently grep -q API: log
        export MC_HOST_m=http://$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY@127.0.0.1:$PORT MC_UPDATE=off
        mc() { $TOOLS/mc --config-dir mc --quiet "$@"; }
        mc mb --with-lock m/vault; mc retention set --default compliance 1d m/vault
        target=http://127.0.0.1:$PORT/vault/ward
        head -c 3000000 /dev/urandom > scan; $MILLRACE mb lab; $MILLRACE put scan lab/
        $MILLRACE backup init $target --json > key
        $MILLRACE backup run

        # A longer period reaches the packs that the next run only uses again.
        mc retention set --default compliance 40d m/vault
        $MILLRACE backup run --json > run
        good=$(grep -oE '[0-9]{8}-[0-9a-f]{8}' run)
        for pack in $(mc find m/vault/ward/packs); do
          until=$(mc retention info --json $pack | sed -n 's/.*"until": *"\\([^"]*\\)".*/\\1/p')
          test $(date -d "$until" +%s) -gt $(date -d '39 days' +%s)
        done

        $MILLRACE erase --yes lab/scan
        $MILLRACE backup run | grep 'erasures are delayed'
        $MILLRACE backup restore $target --snapshot $good --recovery-key-stdin --home new < key | grep 'erasures are delayed'
        $MILLRACE cat lab/scan --home new | cmp - scan

        mc rm --recursive --force m/vault/ward > removed
        refused 'its files were deleted' $MILLRACE backup restore $target --recovery-key-stdin --home newer < key
        advice=$(grep -o -- '--recovery-key-stdin --as-of [^ ]*Z' said)
        $MILLRACE backup ls $target $advice < key | grep $good
        $MILLRACE backup verify $target $advice < key
        $MILLRACE backup restore $target --snapshot $good $advice --home newer < key
        $MILLRACE cat lab/scan --home newer | cmp - scan
        """);
  }

  @Test
  void anotherStoreIsATargetAndTheStoreItselfIsNot() throws Exception {
    run(
        work,
        """
        field() { sed -n "s/.*\\"$1\\": *\\"\\([^\\"]*\\)\\".*/\\1/p"; }
        trap "$MILLRACE down --home other" EXIT
        $MILLRACE up --detach --home other --port $RPC_PORT --set s3.port=$PORT
        echo a-password-for-this-test | $MILLRACE users add ada --role administrator --password-stdin --home other
        $MILLRACE users key ada --json --home other > access
        export AWS_ACCESS_KEY_ID=$(field accessKey < access) AWS_SECRET_ACCESS_KEY=$(field secretKey < access)
        export AWS_REGION=eu-west-1
        refused 'a bucket of this store' $MILLRACE backup init http://localhost:$PORT/lab/own --home other
        test "$($MILLRACE ls --json --home other | grep -c lab)" = 0
        story http://127.0.0.1:$PORT/lab
        """);
  }

  @Test
  @Tag("release")
  @Tag("fetch:s3-tools")
  void garage() throws Exception {
    run(
        OutsideTools.conda(),
        """
        export GARAGE_CONFIG_FILE=$PWD/garage.toml AWS_REGION=garage
        cat > garage.toml << END
        metadata_dir = "$PWD/meta"
        data_dir = "$PWD/data"
        replication_factor = 1
        rpc_bind_addr = "127.0.0.1:$RPC_PORT"
        rpc_public_addr = "127.0.0.1:$RPC_PORT"
        rpc_secret = "$AWS_SECRET_ACCESS_KEY"
        [s3_api]
        s3_region = "garage"
        api_bind_addr = "127.0.0.1:$PORT"
        END
        $TOOLS/garage server > log 2>&1 &
        trap "kill $!; wait" EXIT
        patiently $TOOLS/garage status
        $TOOLS/garage layout assign -z one -c 1G $($TOOLS/garage node id -q | cut -d@ -f1)
        $TOOLS/garage layout apply --version 1
        $TOOLS/garage key import --yes $AWS_ACCESS_KEY_ID $AWS_SECRET_ACCESS_KEY
        $TOOLS/garage bucket create backups
        $TOOLS/garage bucket allow --read --write backups --key $AWS_ACCESS_KEY_ID
        story http://127.0.0.1:$PORT/backups
        $TOOLS/garage bucket set-quotas backups --max-size 25MB
        refused full $MILLRACE backup run
        $MILLRACE backup verify
        """);
  }

  @Test
  void exfat() throws Exception {
    run(
        work,
        """
        truncate -s 64M image; mkfs.exfat image; mkdir usb
        device=$(losetup --find --show image)
        trap "umount usb || true; losetup -d $device" EXIT
        mount.exfat-fuse $device usb
        refused "doesn't support permissions" $MILLRACE --home usb ls
        test -z "$(ls -A usb)"
        story usb
        refused 'it is full' $MILLRACE backup run
        $MILLRACE backup verify
        $MILLRACE backup prune | grep 'freed .* MiB'
        umount usb
        refused 'no backup was found' $MILLRACE backup run
        test -z "$(ls usb)"
        $MILLRACE health
        """);
  }

  private void run(Path tools, String script) throws Exception {
    var variables =
        Map.of(
            "TOOLS",
            tools.toString(),
            "PORT",
            "" + FreePorts.next(),
            "RPC_PORT",
            "" + FreePorts.next());
    Cli.Result result = Cli.of(work.resolve("home"), work).shell(variables, STORY + script);
    assertThat(result.status()).as("%s%s", result.out(), result.err()).isZero();
  }
}

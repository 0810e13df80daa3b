package dev.millrace.cli.backup;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.client.operation.BackupOperations.BackupAction;

/// The `millrace backup` command, which sets up, creates, verifies and restores backups of the
/// whole store. This class declares the syntax, and [BackupActions] does the work.
///
/// A *target* is a folder or S3 location that holds backups, and a *snapshot* is one backup in it.
public final class BackupCommand implements Command {

  @Override
  public void define(Syntax syntax) {
    // Each string has an action's name, its arguments, and the options that it accepts. The first
    // action, `status`, is the default.
    syntax.actions(
        "status",
        "init TARGET --recovery-key-stdin --disk --keep-files",
        "run [TARGET] --progress",
        "ls [TARGET] [BUCKET/PREFIX/] --snapshot --at --recovery-key-stdin --as-of",
        "schedule daily|hourly|off --keep",
        "opt-out",
        "opt-in",
        "verify [TARGET] --read --recovery-key-stdin --as-of --progress",
        "prune [TARGET] --keep --dry-run --progress",
        "forget TARGET SNAPSHOT|missing --force",
        "new-key TARGET",
        "cancel",
        "rm TARGET --disk",
        "get TARGET BUCKET/KEY|PREFIX/ --snapshot --at --output --versions --conflicts --replace --overwrite --dry-run --recovery-key-stdin --as-of --progress",
        "restore TARGET --snapshot --cluster --recovery-key-stdin --as-of --progress",
        "fill --progress",
        "resume --restore-access --dry-run");
    defineArguments(syntax);
  }

  /// Declares the options and the positional arguments. Most help texts begin with the actions that
  /// they apply to. The two numbers passed to `words` allow 0 to 3 positional arguments.
  private static void defineArguments(Syntax syntax) {
    syntax
        .flag(
            "Read the recovery key from standard input. This lets ls, verify and get work without the original store, and lets init take over a target that already contains backups",
            TargetArguments.KEY_OPTION)
        .value("ID", "restore, get, ls: use this snapshot (default: the newest)", "--snapshot")
        .value(
            "TIME",
            "get, ls: use the latest snapshot taken at or before this time, such as 2026-11-21T08:30:00",
            "--at")
        .value(
            "PATH",
            "get: where to write the files: a local path, mr://BUCKET/PREFIX/, or - for standard output",
            "-o",
            "--output")
        .flag("get -o mr://…: also restore earlier versions", "--versions")
        .value(
            "skip|replace|rename",
            "get -o mr://…: what to do if a different file already has the same name (default: replace). With skip or rename, files that were moved since the backup are not restored",
            "--conflicts")
        .flag(
            "get -o mr://…: allow existing files to be permanently overwritten in an unversioned bucket",
            "--replace")
        .flag("get: also replace files in a local folder that are newer", "--overwrite")
        .value(
            "RULE",
            "schedule, prune: how many hourly, daily, weekly, monthly and yearly snapshots to keep. The initial rule, 7d,4w,12m, keeps 7 daily, 4 weekly and 12 monthly snapshots",
            "--keep")
        .value(
            "TIME",
            "Read a versioned S3 target as it was at this time, such as 2026-11-21T08:30:00 (requires the recovery key)",
            "--as-of")
        .value(
            "SHARE",
            "verify: read this percentage of the data, such as 10% (default: all)",
            "--read")
        .flag(
            "restore: restore only the catalog, to start a new cluster. After the other machines have joined, run 'backup fill' to copy the files",
            "--cluster")
        .flag(
            "resume: re-enable the accounts and bucket policies restored from the snapshot",
            "--restore-access")
        .value(
            "NAME",
            "init, rm: the name of this disk, if you rotate several disks at the path TARGET",
            "--disk")
        .flag(
            "init: take over the target even if this store contains files that the target records as erased",
            "--keep-files")
        .flag(
            "forget: treat unreadable data as lost. Use this only for permanent damage such as a bad sector, never for a temporary read error",
            "--force")
        .flag(
            "prune, resume, get -o mr://…: show what would happen without changing anything",
            "--dry-run")
        .flag("Show progress even when standard error is not a terminal", "--progress")
        .words(
            "[ACTION ...]",
            0,
            3,
            syntax.usages()
                + ". TARGET is a folder or an S3 location, http[s]://HOST[:PORT]/BUCKET[/PREFIX]. For S3, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. If you omit TARGET, the action applies to all targets. opt-out declares that no backup is wanted, so that 'millrace health' accepts files with only one copy, and opt-in withdraws that")
        .example("millrace backup init /mnt/usb/millrace")
        .example("millrace backup schedule daily --keep 7d,4w,12m")
        .example(
            "millrace backup get /mnt/usb/millrace lab/scans/ --at 2026-11-21T08:30:00 -o mr://lab/scans/")
        .example("millrace backup restore /mnt/usb/millrace --recovery-key-stdin");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    if (arguments.value("--as-of").isPresent() && !arguments.flag(TargetArguments.KEY_OPTION)) {
      throw new UsageException(
          "--as-of requires the recovery key: add " + TargetArguments.KEY_OPTION);
    }
    var actions = new BackupActions(arguments, session);
    switch (arguments.action()) {
      case "init" -> actions.init();
      case "run" -> actions.onEachTarget(BackupAction.RUN);
      case "ls" -> actions.list();
      case "schedule" -> actions.schedule();
      case "opt-out" -> actions.optOut(true);
      case "opt-in" -> actions.optOut(false);
      case "verify" -> actions.verify();
      case "prune" -> actions.onEachTarget(BackupAction.PRUNE);
      case "forget" -> actions.forget();
      case "new-key" -> actions.replaceKey();
      case "cancel" -> actions.cancel();
      case "rm" -> actions.remove();
      case "get" -> actions.get();
      case "restore" -> actions.restore();
      case "fill" -> actions.fill();
      case "resume" -> actions.resume();
      default -> BackupText.printStatus(actions.status(), session);
    }
  }
}

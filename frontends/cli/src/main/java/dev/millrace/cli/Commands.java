package dev.millrace.cli;

import dev.millrace.cli.accounts.AccessCommand;
import dev.millrace.cli.accounts.AuditCommand;
import dev.millrace.cli.accounts.ClientsCommand;
import dev.millrace.cli.accounts.GroupsCommand;
import dev.millrace.cli.accounts.LoginCommand;
import dev.millrace.cli.accounts.LogoutCommand;
import dev.millrace.cli.accounts.PoliciesCommand;
import dev.millrace.cli.accounts.RecordsCommand;
import dev.millrace.cli.accounts.ShareCommand;
import dev.millrace.cli.accounts.SignInCommand;
import dev.millrace.cli.accounts.UsersCommand;
import dev.millrace.cli.accounts.VolunteersCommand;
import dev.millrace.cli.analysis.AnalyseCommand;
import dev.millrace.cli.analysis.TemplatesCommand;
import dev.millrace.cli.backup.BackupCommand;
import dev.millrace.cli.buckets.EventsCommand;
import dev.millrace.cli.buckets.ImportCommand;
import dev.millrace.cli.buckets.KeepCommand;
import dev.millrace.cli.buckets.MakeBucketCommand;
import dev.millrace.cli.buckets.PolicyCommand;
import dev.millrace.cli.buckets.QuotaCommand;
import dev.millrace.cli.buckets.RemoveBucketCommand;
import dev.millrace.cli.buckets.WhyCommand;
import dev.millrace.cli.cluster.AlertsCommand;
import dev.millrace.cli.cluster.BalancersCommand;
import dev.millrace.cli.cluster.CatalogRepairCommand;
import dev.millrace.cli.cluster.DisksCommand;
import dev.millrace.cli.cluster.DrainCommand;
import dev.millrace.cli.cluster.DutiesCommand;
import dev.millrace.cli.cluster.HealthCommand;
import dev.millrace.cli.cluster.KeyCommand;
import dev.millrace.cli.cluster.MastersCommand;
import dev.millrace.cli.cluster.MonitorsCommand;
import dev.millrace.cli.cluster.NodesCommand;
import dev.millrace.cli.cluster.RemoveNodeCommand;
import dev.millrace.cli.cluster.ScrubCommand;
import dev.millrace.cli.cluster.TokenCommand;
import dev.millrace.cli.cluster.UpgradeCommand;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.environments.EnvironmentsCommand;
import dev.millrace.cli.files.CatCommand;
import dev.millrace.cli.files.CopyCommand;
import dev.millrace.cli.files.DiskUseCommand;
import dev.millrace.cli.files.EraseCommand;
import dev.millrace.cli.files.FindCommand;
import dev.millrace.cli.files.GetCommand;
import dev.millrace.cli.files.ListCommand;
import dev.millrace.cli.files.MountCommand;
import dev.millrace.cli.files.PutCommand;
import dev.millrace.cli.files.RemoveCommand;
import dev.millrace.cli.files.RestoreCommand;
import dev.millrace.cli.files.StatCommand;
import dev.millrace.cli.files.SyncCommand;
import dev.millrace.cli.files.VersionsCommand;
import dev.millrace.cli.jobs.CancelCommand;
import dev.millrace.cli.jobs.ExplainCommand;
import dev.millrace.cli.jobs.InputsCommand;
import dev.millrace.cli.jobs.JobCommand;
import dev.millrace.cli.jobs.JobsCommand;
import dev.millrace.cli.jobs.LogsCommand;
import dev.millrace.cli.jobs.RetryCommand;
import dev.millrace.cli.jobs.RulesCommand;
import dev.millrace.cli.jobs.RunCommand;
import dev.millrace.cli.jobs.SqlCommand;
import dev.millrace.cli.jobs.VerifyCommand;
import dev.millrace.cli.process.DoctorCommand;
import dev.millrace.cli.process.DownCommand;
import dev.millrace.cli.process.LocalCommand;
import dev.millrace.cli.process.MonitorCommand;
import dev.millrace.cli.process.SandboxCommand;
import dev.millrace.cli.process.SetupCommand;
import dev.millrace.cli.process.StatusCommand;
import dev.millrace.cli.process.UpCommand;
import dev.millrace.cli.process.VersionCommand;
import dev.millrace.cli.process.VolunteerCommand;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All commands by name. A `switch` creates the command, so that no other command's class is
/// loaded.
final class Commands {
  /// A line in the list of commands.
  record Summary(String name, String arguments, String text) {}

  /// The commands under one heading of that list.
  record Subject(String title, List<Summary> commands) {}

  static final List<Subject> SUBJECTS =
      List.of(
          new Subject(
              "Files",
              List.of(
                  new Summary(
                      "put", "FILE… BUCKET/KEY", "Store files, folders or standard input (-)"),
                  new Summary(
                      "get",
                      "BUCKET/KEY",
                      "Download an object, or everything under BUCKET/PREFIX/"),
                  new Summary("cat", "BUCKET/KEY…", "Write objects to standard output"),
                  new Summary("ls", "[BUCKET[/PREFIX]]", "List buckets, or objects"),
                  new Summary("find", "WORD…", "Find files and folders by name"),
                  new Summary("stat", "BUCKET/KEY", "Show one object"),
                  new Summary("du", "[BUCKET[/PREFIX]…]", "Show the total size of each folder"),
                  new Summary("cp", "SOURCE… TARGET", "Copy objects by reference"),
                  new Summary("mv", "SOURCE… TARGET", "Rename or move objects"),
                  new Summary("rm", "BUCKET/KEY…", "Remove objects; permanently if unversioned"),
                  new Summary("versions", "BUCKET/KEY", "List all versions of one object"),
                  new Summary(
                      "restore", "BUCKET/KEY", "Bring back an earlier version, or a whole folder"),
                  new Summary("erase", "BUCKET/KEY", "Destroy a file with its copies and results"),
                  new Summary("sync", "SOURCE TARGET", "Copy the differences between two folders"),
                  new Summary(
                      "import", "s3 URL", "Copy buckets from an S3 server, or users from MinIO"),
                  new Summary(
                      "mount", "BUCKET[/PREFIX] DIR", "Show a bucket as a folder, until stopped"),
                  new Summary(
                      "share",
                      "BUCKET/KEY",
                      "Create, list or revoke links for people without accounts"))),
          new Subject(
              "Buckets",
              List.of(
                  new Summary("mb", "BUCKET…", "Create buckets"),
                  new Summary("rb", "BUCKET…", "Remove empty buckets"),
                  new Summary(
                      "policy", "BUCKET [POLICY]", "Show or change how many copies a bucket keeps"),
                  new Summary("quota", "BUCKET", "Show or change how much a bucket may hold"),
                  new Summary("keep", "BUCKET", "Show or change how long a bucket keeps versions"),
                  new Summary("why", "BUCKET/KEY", "Show how long an object is kept, and why"))),
          new Subject(
              "Jobs",
              List.of(
                  new Summary("run", "PROGRAM INPUT…", "Run a program over files or objects"),
                  new Summary("rules", "[add|show …]", "Run a program for every file that arrives"),
                  new Summary("sql", "QUERY", "Run an SQL query over stored tables"),
                  new Summary(
                      "events", "[add|rm …]", "List or change the webhooks for bucket events"),
                  new Summary("jobs", "", "List jobs, newest first"),
                  new Summary("job", "ID", "Show one job"),
                  new Summary("logs", "ID", "Show the standard error of a job's program"),
                  new Summary("retry", "ID", "Run a job again, or its failed tasks"),
                  new Summary("cancel", "ID…", "Cancel jobs"),
                  new Summary("explain", "BUCKET/KEY", "Show where a job's result comes from"),
                  new Summary("verify", "BUCKET/KEY", "Run a result's job again and compare"),
                  new Summary(
                      "environments",
                      "[add|rm …]",
                      "List or change the conda environments and venvs of commands"),
                  new Summary(
                      "inputs",
                      "[free]",
                      "List or delete the copies of local files that jobs read"))),
          new Subject(
              "Patient-monitor data",
              List.of(
                  new Summary(
                      "analyse", "INPUT… -o DIR", "Clean and analyse data from patient monitors"),
                  new Summary("analyze", "INPUT… -o DIR", "The same as analyse"),
                  new Summary(
                      "templates", "[propose|add …]", "List or change the templates of analyses"))),
          new Subject(
              "Accounts",
              List.of(
                  new Summary("login", "URL", "Send all commands to a server, as one of its users"),
                  new Summary("logout", "", "Log out of a server"),
                  new Summary(
                      "users", "[add|grant|token …]", "List or change accounts, rights and tokens"),
                  new Summary(
                      "sign-in",
                      "[set|test|ls …]",
                      "Set up LDAP, OpenID Connect or a second factor"),
                  new Summary("groups", "[add|join|grant …]", "List or change groups of accounts"),
                  new Summary(
                      "policies",
                      "[show|set|dialect …]",
                      "List or change the S3 policies of accounts"),
                  new Summary("access", "[BUCKET[/KEY]]", "Show who can read, write or delete"),
                  new Summary(
                      "audit", "[verify]", "Show who signed in, changed or downloaded what"),
                  new Summary(
                      "records", "export KIND", "Export accounts, links or the audit log"))),
          new Subject(
              "Running a node",
              List.of(
                  new Summary("up", "[--detach]", "Run the node until stopped"),
                  new Summary("down", "", "Stop the node"),
                  new Summary("status", "", "Show whether the node is running"),
                  new Summary(
                      "setup",
                      "[--cluster|--join]",
                      "Run the node as a service that starts with the PC"),
                  new Summary("monitor", "[HOME…]", "Keep this machine's nodes running"),
                  new Summary("monitors", "", "List monitors and their processes"),
                  new Summary("sandbox", "", "Show or change who may use which sandbox level"),
                  new Summary("doctor", "", "Check this machine's sandbox, or the network"))),
          new Subject(
              "Health and recovery",
              List.of(
                  new Summary("health", "", "Show what is lost or at risk, and what to do"),
                  new Summary("duties", "", "List the background duties, and their status"),
                  new Summary("alerts", "test", "Send a test alert"),
                  new Summary("nodes", "", "List nodes, their disks and damage"),
                  new Summary("disks", "[add|remove PATH]", "List, add or remove disks"),
                  new Summary("scrub", "", "Read and verify all stored data"),
                  new Summary(
                      "key", "rotate", "Create a new master key and wrap all data keys with it"),
                  new Summary("backup", "[ACTION]", "Back up the whole store, or restore it"),
                  new Summary(
                      "catalog", "restore|rebuild|undo", "Restore or rebuild the catalog"))),
          new Subject(
              "Cluster",
              List.of(
                  new Summary("local", "N", "Run a cluster of N nodes on this machine"),
                  new Summary(
                      "token",
                      "[ls|revoke ID]",
                      "Create a token that lets a node join the cluster"),
                  new Summary(
                      "masters", "[add|remove NODE]", "List or change the masters of the cluster"),
                  new Summary("balancers", "", "Show the primary and the auxiliary balancer"),
                  new Summary("drain", "NODE", "Move all data off a node"),
                  new Summary("remove", "NODE", "Take a node out of the cluster"),
                  new Summary("upgrade", "finish", "Use new formats once all nodes are upgraded"))),
          new Subject(
              "Outside computers",
              List.of(
                  new Summary(
                      "volunteers", "[add|allow …]", "List or invite PCs that help with jobs"),
                  new Summary("volunteer", "URL", "Lend this PC to a cluster"),
                  new Summary(
                      "clients", "[add|revoke …]", "List or change the keys of ZeroMQ programs"))),
          new Subject(
              "Help",
              List.of(
                  new Summary("help", "[COMMAND|PROGRAM]", "Explain a command or a program"),
                  new Summary("version", "", "Show the program's version"),
                  new Summary(
                      "completion", "bash|zsh", "Print a script that completes command lines"))));

  private Commands() {}

  static List<String> names() {
    return all().stream().map(Summary::name).toList();
  }

  static Summary summary(String name) {
    return all().stream().filter(entry -> entry.name().equals(name)).findFirst().orElseThrow();
  }

  private static List<Summary> all() {
    List<Summary> all = new ArrayList<>();
    for (Subject subject : SUBJECTS) {
      all.addAll(subject.commands());
    }
    return all;
  }

  /// The command with this name, or null.
  static @Nullable Command create(String name) {
    return switch (name) {
      case "put" -> new PutCommand();
      case "get" -> new GetCommand();
      case "cat" -> new CatCommand();
      case "sync" -> new SyncCommand();
      case "import" -> new ImportCommand();
      case "mount" -> new MountCommand();
      case "ls" -> new ListCommand();
      case "stat" -> new StatCommand();
      case "rm" -> new RemoveCommand();
      case "versions" -> new VersionsCommand();
      case "restore" -> new RestoreCommand();
      case "erase" -> new EraseCommand();
      case "find" -> new FindCommand();
      case "du" -> new DiskUseCommand();
      case "cp" -> new CopyCommand(false);
      case "mv" -> new CopyCommand(true);
      case "mb" -> new MakeBucketCommand();
      case "rb" -> new RemoveBucketCommand();
      case "policy" -> new PolicyCommand();
      case "quota" -> new QuotaCommand();
      case "keep" -> new KeepCommand();
      case "why" -> new WhyCommand();
      case "share" -> new ShareCommand();
      case "run" -> new RunCommand(() -> HelpCommand.page("run"));
      case "rules" -> new RulesCommand(AnalyseCommand::templateArgument);
      case "sql" -> new SqlCommand();
      case "environments" -> new EnvironmentsCommand();
      case "inputs" -> new InputsCommand();
      case "analyse", "analyze" -> new AnalyseCommand();
      case "templates" -> new TemplatesCommand();
      case "explain" -> new ExplainCommand();
      case "verify" -> new VerifyCommand();
      case "jobs" -> new JobsCommand();
      case "job" -> new JobCommand();
      case "logs" -> new LogsCommand();
      case "retry" -> new RetryCommand();
      case "cancel" -> new CancelCommand();
      case "login" -> new LoginCommand();
      case "logout" -> new LogoutCommand();
      case "setup" -> new SetupCommand();
      case "up" -> new UpCommand();
      case "down" -> new DownCommand();
      case "status" -> new StatusCommand();
      case "users" -> new UsersCommand();
      case "sign-in" -> new SignInCommand();
      case "groups" -> new GroupsCommand();
      case "policies" -> new PoliciesCommand();
      case "access" -> new AccessCommand();
      case "audit" -> new AuditCommand();
      case "records" -> new RecordsCommand();
      case "nodes" -> new NodesCommand();
      case "duties" -> new DutiesCommand();
      case "alerts" -> new AlertsCommand();
      case "events" -> new EventsCommand();
      case "health" -> new HealthCommand();
      case "volunteers" -> new VolunteersCommand();
      case "volunteer" -> new VolunteerCommand();
      case "clients" -> new ClientsCommand();
      case "token" -> new TokenCommand();
      case "masters" -> new MastersCommand();
      case "drain" -> new DrainCommand();
      case "remove" -> new RemoveNodeCommand();
      case "local" -> new LocalCommand();
      case "monitor" -> new MonitorCommand();
      case "balancers" -> new BalancersCommand();
      case "monitors" -> new MonitorsCommand();
      case "upgrade" -> new UpgradeCommand();
      case "disks" -> new DisksCommand();
      case "scrub" -> new ScrubCommand();
      case "sandbox" -> new SandboxCommand();
      case "doctor" -> new DoctorCommand();
      case "key" -> new KeyCommand();
      case "backup" -> new BackupCommand();
      case "catalog" -> new CatalogRepairCommand();
      case "version" -> new VersionCommand();
      case "help" -> new HelpCommand();
      case "completion" -> new CompletionCommand();
      default -> null;
    };
  }
}

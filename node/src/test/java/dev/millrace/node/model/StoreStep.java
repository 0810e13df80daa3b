package dev.millrace.node.model;

import dev.millrace.client.operation.SnapshotFileOperations.OnDifference;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// One thing that a person does with a store. A path is `BUCKET/KEY`, or a folder with a final `/`.
/// Any step can follow any other, so that a failing sequence can be shortened.
sealed interface StoreStep {
  /// The bucket with versions, and with the quota.
  String WARD = "ward/";

  /// The bucket without versions.
  String PLAIN = "plain/";

  /// The bucket that locks every version.
  String VAULT = "vault/";

  List<String> BUCKETS = List.of(WARD, PLAIN, VAULT);
  List<String> FOLDERS = List.of("ward/bed1/", "ward/bed2/", "ward/home/", "plain/inbox/");
  List<String> NAMES = List.of("a", "b");
  List<String> USERS = List.of("anna", "bert");
  String ADMINISTRATOR = "adam";
  String ATTACKER = "mallory";

  /// Anyone who has a link.
  String EVERYONE = "everyone";

  enum Via {
    CONSOLE,
    API,
    S3
  }

  /// What a person answers when a move would replace a file.
  enum Conflicts {
    CANCEL,
    SKIP,
    REPLACE
  }

  /// Stores bytes that no other put has.
  record Put(Via via, String file, int content) implements StoreStep {}

  /// Moves a file or a folder with all that belongs to it. A folder joins one that exists.
  record Move(Via via, String from, String to, Conflicts conflicts) implements StoreStep {}

  /// Gives the current version another name, as `mv` and S3 clients do.
  record Rename(Via via, String from, String to) implements StoreStep {}

  record Delete(Via via, String path) implements StoreStep {}

  /// Takes a file, or the last deletion of a folder, out of the console's trash.
  record Restore(String path) implements StoreStep {}

  record EmptyTrash(Via via, String folder) implements StoreStep {}

  record Erase(Via via, String path) implements StoreStep {}

  record Share(int id, String maker, String path, String with) implements StoreStep {}

  /// Gives the rights to read and to share.
  record Grant(String user, String folder) implements StoreStep {}

  /// Adds a rule whose output for each file has the same bytes.
  record AddRule(int id, String owner, String folder) implements StoreStep {}

  record Quota(int versions) implements StoreStep {}

  /// Removes an account, and gives its name to a new one.
  record Depart(String user) implements StoreStep {}

  /// Makes a snapshot. It is also the time to which a [Rewind] goes back.
  record Backup() implements StoreStep {}

  /// Puts a folder of the last snapshot back. [Via#API] stands for `backup get`.
  record PutBack(Via via, String folder, OnDifference differing) implements StoreStep {}

  /// Runs `restore -r --at --delete`.
  record Rewind(String folder, boolean byAttacker) implements StoreStep {}

  /// A put by another account.
  record Attack(String file, int content) implements StoreStep {}

  /// Sets the one lifecycle rule of a bucket, which ends replaced versions after a day.
  ///
  /// @param current whether it ends current versions too
  record Lifecycle(String folder, boolean current) implements StoreStep {}

  /// Lets so many days pass that all versions are old.
  record Wait() implements StoreStep {}

  /// Applies the lifecycle rules. Once there is one, this follows every other step.
  record Sweep() implements StoreStep {}

  /// Runs one job that makes a result of each file in a folder.
  record RunJob(int id, String folder) implements StoreStep {}

  record Analyse(int id, String file) implements StoreStep {}

  /// Puts the results of jobs and analyses from the last snapshot into a new folder.
  record PutResultsBack(int id) implements StoreStep {}

  /// A random sequence, without the steps that would find nothing to work on. There are few names,
  /// so that they are used again.
  ///
  /// @param recoveries whether half of the steps are about backups, restores, expiry and locks
  static List<StoreStep> sequence(int length, boolean recoveries, SplittableRandom random) {
    var model = new StoreModel();
    List<StoreStep> steps = new ArrayList<>();
    while (steps.size() < length) {
      int id = steps.size();
      StoreStep step =
          recoveries && id > 3 && random.nextBoolean() ? ofRecovery(id, random) : any(id, random);
      if (model.accepts(step)) {
        model.apply(step, _ -> true, _ -> true, model.files().live(""));
        steps.add(step);
      }
    }
    return steps;
  }

  private static StoreStep any(int id, SplittableRandom random) {
    Via page = pick(List.of(Via.CONSOLE, Via.API), random);
    Via client = pick(List.of(Via.API, Via.S3), random);
    String folder = pick(FOLDERS, random);
    String other = pick(FOLDERS, random);
    String name = pick(NAMES, random);
    String otherName = pick(NAMES, random);
    boolean whole = random.nextBoolean();
    String path = whole ? folder : folder + name;
    String user = pick(USERS, random);
    String maker = random.nextBoolean() ? user : ADMINISTRATOR;
    String with = random.nextInt(3) == 0 ? EVERYONE : pick(USERS, random);
    Conflicts answer = pick(List.of(Conflicts.values()), random);
    // The first steps only add things, so that the later ones meet them.
    return switch (random.nextInt(id < 6 ? 9 : 30)) {
      case 0, 1, 2, 3 -> new Put(client, folder + name, id);
      case 4, 5, 6 -> new Share(id, maker, path, with);
      case 7 -> new Grant(user, folder);
      case 8 -> new AddRule(id, maker, folder);
      case 9, 10, 11, 12, 13, 14, 15, 16 ->
          new Move(page, path, whole ? other : other + otherName, answer);
      case 17, 18, 19 -> new Rename(client, folder + name, other + otherName);
      case 20, 21, 22 -> new Delete(whole || random.nextBoolean() ? Via.CONSOLE : client, path);
      case 23, 24, 25 -> new Restore(path);
      case 26 -> new EmptyTrash(page, folder);
      case 27, 28 -> new Erase(page, path);
      default -> random.nextBoolean() ? new Quota(random.nextInt(1, 6)) : new Depart(user);
    };
  }

  private static StoreStep ofRecovery(int id, SplittableRandom random) {
    Via page = pick(List.of(Via.CONSOLE, Via.API), random);
    String folder = pick(FOLDERS, random);
    String wide = random.nextBoolean() ? folder : WARD;
    String file = folder + pick(NAMES, random);
    String locked = VAULT + "old/";
    return switch (id < 7 ? 0 : random.nextInt(22)) {
      case 0 -> new Backup();
      case 1, 2, 3, 4 -> new PutBack(page, wide, pick(List.of(OnDifference.values()), random));
      case 5, 6, 7, 8 -> new Rewind(wide, random.nextBoolean());
      case 9, 10, 11 -> new Attack(file, id);
      case 12, 13 -> new Lifecycle(wide, random.nextBoolean());
      case 14, 15 -> new Wait();
      case 16 -> new Move(page, folder, locked, pick(List.of(Conflicts.values()), random));
      case 17 ->
          pick(
              List.of(
                  new Delete(Via.CONSOLE, locked),
                  new EmptyTrash(page, locked),
                  new Rewind(VAULT, false)),
              random);
      case 18, 19 -> new RunJob(id, folder);
      case 20 -> new Analyse(id, file);
      default -> new PutResultsBack(id);
    };
  }

  private static <T> T pick(List<T> choices, SplittableRandom random) {
    return choices.get(random.nextInt(choices.size()));
  }
}

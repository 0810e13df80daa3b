package dev.millrace.node.model;

import static dev.millrace.node.model.StoreStep.ADMINISTRATOR;
import static dev.millrace.node.model.StoreStep.EVERYONE;
import static dev.millrace.node.model.StoreStep.Via.API;
import static dev.millrace.node.model.StoreStep.Via.CONSOLE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.operation.SnapshotFileOperations.OnDifference;
import dev.millrace.model.KeyPaths;
import dev.millrace.node.model.StoreStep.Attack;
import dev.millrace.node.model.StoreStep.Backup;
import dev.millrace.node.model.StoreStep.Conflicts;
import dev.millrace.node.model.StoreStep.Delete;
import dev.millrace.node.model.StoreStep.Move;
import dev.millrace.node.model.StoreStep.Put;
import dev.millrace.node.model.StoreStep.PutBack;
import dev.millrace.node.model.StoreStep.Restore;
import dev.millrace.node.model.StoreStep.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// A console action during whose preview another user acts. Whatever that user stored must survive,
/// and a confirmed dialog must have listed everything that the action replaced or exposed.
record PreviewRace(List<StoreStep> setup, StoreStep action, List<StoreStep> meanwhile) {
  /// The round selects the action and the kind of bucket, and the other user's steps are random.
  static PreviewRace random(int round, SplittableRandom random) {
    String source = round % 2 == 0 ? "plain/bed1/" : "ward/bed1/";
    String target = List.of("plain/inbox/", "ward/home/").get(round % 2);
    List<StoreStep> setup = new ArrayList<>();
    for (String folder : List.of(source, target, "ward/bed2/")) {
      StoreStep.NAMES.forEach(name -> setup.add(new Put(API, folder + name, setup.size())));
    }
    StoreStep action =
        switch (round % 6) {
          case 0, 1 -> {
            setup.addAll(List.of(new Backup(), new Put(API, target + "a", 10)));
            yield new PutBack(CONSOLE, target, OnDifference.REPLACE);
          }
          case 2, 3 -> {
            setup.add(new Delete(API, target + "b"));
            yield new Move(CONSOLE, source, target, Conflicts.REPLACE);
          }
          case 4 -> new Delete(CONSOLE, target);
          default -> {
            setup.addAll(
                List.of(
                    new Delete(CONSOLE, target),
                    new Put(API, target + "c", 10),
                    new Share(1, ADMINISTRATOR, target, EVERYONE)));
            yield new Restore(target);
          }
        };
    List<StoreStep> meanwhile = new ArrayList<>();
    for (int id = 20; id < 23; id++) {
      String file = target + StoreStep.NAMES.get(random.nextInt(2));
      meanwhile.add(
          switch (random.nextInt(id == 20 ? 2 : 6)) {
            case 0 -> new Attack(file, id);
            case 1 -> new Move(API, "ward/bed2/a", file, Conflicts.REPLACE);
            case 2 -> new Attack(source + KeyPaths.name(file), id);
            case 3 -> new Delete(API, file);
            case 4 -> new Attack(target + "d", id);
            default -> new Share(id, ADMINISTRATOR, target, EVERYONE);
          });
    }
    return new PreviewRace(setup, action, meanwhile);
  }

  void check(ModelNode node, StoreDriver driver) {
    setup.forEach(driver::run);
    var previewed = new ObservedStore(node, driver, false);
    List<ObservedStore> interrupted = new ArrayList<>();
    List<String> dialogs = new ArrayList<>();
    driver.beforeConfirming(dialog -> {
      dialogs.add(driver.path(dialog.text()));
      // The first dialog of a restore from a backup only leads to the preview of "Replace".
      if (dialogs.size() == (action instanceof PutBack ? 2 : 1)) {
        meanwhile.forEach(driver::run);
        interrupted.add(new ObservedStore(node, driver, false));
      }
    });
    String story = this + "\n" + driver.run(action).report() + "\n" + dialogs;
    assertThat(interrupted).as(story).hasSize(1);
    ObservedStore before = interrupted.getFirst();
    var after = new ObservedStore(node, driver, false);
    before
        .live()
        .forEach((name, content) -> {
          if (!content.equals(previewed.live().get(name))) {
            assertThat(after.live()).as(story).containsEntry(name, content);
          }
        });
    after
        .live()
        .forEach((name, content) -> {
          if (!content.equals(before.live().get(name))
              && (before.live().containsKey(name) || !(action instanceof Move))) {
            assertThat(dialogs.getLast()).as(story).contains(name);
          }
        });
    after
        .given()
        .forEach((path, contents) -> {
          if (!before.given().getOrDefault(path, Set.of()).containsAll(contents)) {
            assertThat(dialogs.getLast()).as(story).contains("link of adam to " + path);
          }
        });
  }
}

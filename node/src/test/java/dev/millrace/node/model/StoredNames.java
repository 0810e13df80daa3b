package dev.millrace.node.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.node.model.KindFates.Fate;
import dev.millrace.node.model.StoreStep.Depart;
import dev.millrace.node.model.StoreStep.Erase;
import dev.millrace.node.model.StoreStep.Move;
import dev.millrace.records.UncheckedVersionLookup;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Looks for the records that still have a name after one step, although their [KindFates] say
/// otherwise. It is made before the step.
final class StoredNames {
  private static final Map<String, KindFates> FATES = KindFates.all();

  private final ModelNode node;
  private final StoreDriver driver;
  private final StoreStep step;
  private final boolean merges;
  private final String account;

  StoredNames(ModelNode node, StoreDriver driver, StoreStep step) {
    this.node = node;
    this.driver = driver;
    this.step = step;
    this.merges = step instanceof Move move && !isVacant(move.to());
    this.account = step instanceof Depart(String user) ? node.account(user).id() : "";
  }

  /// A sentence for each such record.
  Stream<String> againstTheirFates() {
    return switch (step) {
      case Move move when !merges -> ofFolder(move.from(), KindFates::move);
      case Erase erase -> ofFolder(erase.path(), KindFates::erasure);
      case Depart _ -> having(account, KindFates::departure);
      default -> Stream.empty();
    };
  }

  private Stream<String> ofFolder(String path, Function<KindFates, Fate> fate) {
    return path.endsWith("/") && isVacant(path)
        ? having(driver.scope(path).path(), fate)
        : Stream.empty();
  }

  private Stream<String> having(String name, Function<KindFates, Fate> fate) {
    return FATES.entrySet().stream()
        .filter(it -> Set.of(Fate.NONE, Fate.FOLLOW, Fate.GO).contains(fate.apply(it.getValue())))
        .flatMap(it -> CatalogQuery.ListRecords.all(node.node().catalog()::query, it.getKey(), ""))
        .map(it -> it.kind() + " " + it.key() + " " + new String(it.value().toArray(), ISO_8859_1))
        .filter(text -> text.contains(name))
        .map(text -> "against KindFates: " + driver.path(text));
  }

  private boolean isVacant(String path) {
    return new UncheckedVersionLookup(node.node().catalog()).isVacant(driver.scope(path));
  }
}

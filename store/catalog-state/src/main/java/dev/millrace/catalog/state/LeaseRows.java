package dev.millrace.catalog.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.model.cluster.Lease;
import dev.millrace.wire.catalog.LeaseCodec;
import java.util.ArrayList;
import java.util.List;

/// Stores the cluster's named leases in [Table#META], under the key `lease/NAME`. Each grant of a
/// lease has a higher epoch, and `decide` ignores a lease unless its epoch is higher than the
/// stored one.
final class LeaseRows {
  private LeaseRows() {}

  /// Handles a command that stores a lease. If the lease is newer than the stored one, this adds
  /// the change to `records`. The tables are changed only later, when `put` applies it.
  static Done decide(CatalogView view, Lease lease, List<CatalogRecord> records) {
    if (epoch(view, lease.name()) < lease.epoch()) {
      records.add(new CatalogRecord.LeaseSet(lease));
    }
    return Done.DONE;
  }

  /// Returns the stored epoch of a lease, or 0 if it has never been granted.
  static long epoch(CatalogView view, String name) {
    byte[] row = view.get(Table.META, key(name));
    return row == null ? 0 : LeaseCodec.read(row).epoch();
  }

  static void put(Overlay tables, Lease lease) {
    tables.put(Table.META, key(lease.name()), LeaseCodec.write(lease));
  }

  static List<Lease> all(CatalogView view) {
    List<Lease> leases = new ArrayList<>();
    view.forEach(Table.META, key(""), row -> leases.add(LeaseCodec.read(row.value())));
    return List.copyOf(leases);
  }

  static boolean isLeaseKey(byte[] key) {
    return Keys.startsWith(key, key(""));
  }

  private static byte[] key(String name) {
    return ("lease/" + name).getBytes(UTF_8);
  }
}

package dev.millrace.cli.setup;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Finds the host name and IP address by which other machines know this one, without sending any
/// network traffic.
public final class ThisMachine {
  private ThisMachine() {}

  /// The host name without its domain; absent when the machine has none.
  public static Optional<String> name() {
    try {
      String name =
          Files.readString(Path.of("/proc/sys/kernel/hostname")).strip().split("\\.", 2)[0];
      return name.equals("localhost") ? Optional.empty() : Optional.of(name);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Returns the IPv4 address of the interface with the default route, or of the only routed
  /// interface. Returns empty if that is ambiguous.
  public static Optional<String> address() {
    try {
      Optional<String> device = device(Files.readAllLines(Path.of("/proc/net/route")));
      return NetworkInterface.networkInterfaces()
          .filter(one -> device.equals(Optional.of(one.getName())))
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
          .map(InetAddress::getHostAddress)
          .findFirst();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Returns the network interface with the default route, or the only interface that has routes.
  ///
  /// @param routes the lines of `/proc/net/route`: a header, then one route per line with the
  ///   preferred ones first
  static Optional<String> device(List<String> routes) {
    List<String[]> rows =
        routes.stream()
            .skip(1)
            .map(line -> line.split("\\s+", 3))
            .filter(row -> row.length == 3)
            .toList();
    // Each row starts with the interface and the destination. The default route's is all zeros.
    List<String> devices = rows.stream().map(row -> row[0]).distinct().toList();
    return rows.stream()
        .filter(row -> row[1].equals("00000000") || devices.size() == 1)
        .map(row -> row[0])
        .findFirst();
  }
}

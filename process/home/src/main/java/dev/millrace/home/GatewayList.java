package dev.millrace.home;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.Endpoint;
import dev.millrace.model.cluster.MachineNames;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Role;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The file `gateways` of a home: the addresses of a cluster's API, one in each line.
public final class GatewayList {
  /// The name of the file.
  public static final String NAME = "gateways";

  /// The name of the file with the certificate of the cluster's authority. The first command that
  /// reaches a gateway by HTTPS writes it.
  public static final String AUTHORITY = "authority.pem";

  private static final Duration REFRESH = Duration.ofMinutes(10);

  private GatewayList() {}

  /// Makes this file, and the file with the names of machines, agree with the members of a cluster.
  public static void follow(Path folder, Collection<Member> members) {
    update(folder, addresses(members));
    Path file = folder.resolve(MachineNames.FILE);
    String names = MachineNames.of(members).text();
    try {
      if (!Files.exists(file) || !Files.readString(file).equals(names)) {
        HomeFiles.writeAtomically(file, names);
      }
    } catch (IOException | MillraceException _) {
      // Messages then have only ids.
    }
  }

  private static List<URI> addresses(Collection<Member> members) {
    return members.stream()
        .filter(member -> member.has(Role.GATEWAY) && member.addresses().apiPort() > 0)
        .map(member -> URI.create("http://" + member.addresses().api()))
        .sorted()
        .toList();
  }

  /// Follows the cluster when the file has not been checked for ten minutes. A list without any
  /// gateway's own address stays, because it leads through a proxy or a tunnel. Never fails.
  public static void refresh(Path folder, Clock clock, Supplier<Optional<List<Member>>> cluster) {
    Path file = folder.resolve(NAME);
    try {
      long nowMillis = clock.currentMillis();
      if (Math.abs(nowMillis - Files.getLastModifiedTime(file).toMillis()) >= REFRESH.toMillis()) {
        Files.setLastModifiedTime(file, FileTime.fromMillis(nowMillis));
        cluster
            .get()
            .filter(members -> !Collections.disjoint(addresses(members), read(folder)))
            .ifPresent(members -> follow(folder, members));
      }
    } catch (IOException | MillraceException _) {
      // The list stays, and has just worked.
    }
  }

  /// Writes the file unless it has these addresses. A file that can't be read is replaced.
  public static void update(Path folder, List<URI> addresses) {
    try {
      if (addresses.equals(read(folder))) {
        return;
      }
    } catch (MillraceException _) {
      // replaced below
    }
    write(folder, addresses);
  }

  public static void write(Path folder, List<URI> addresses) {
    HomeFiles.writeAtomically(
        folder.resolve(NAME),
        addresses.stream().map(address -> address + "\n").collect(Collectors.joining()));
  }

  /// The addresses; none when the file is missing.
  ///
  /// @throws MillraceException CONFIGURATION for a line that is not an address
  public static List<URI> read(Path folder) {
    Path file = folder.resolve(NAME);
    try {
      return Files.readAllLines(file).stream()
          .map(String::strip)
          .filter(line -> !line.isEmpty())
          .map(line -> address(file, line))
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw HomeFiles.failure("read", file, e);
    }
  }

  private static URI address(Path file, String line) {
    try {
      URI address = URI.create(line);
      var _ = Endpoint.of(address);
      if ("http".equals(address.getScheme())) {
        return address;
      }
    } catch (IllegalArgumentException | MillraceException _) {
      // refused below
    }
    throw new MillraceException(
        ErrorCode.CONFIGURATION,
        "file %s: '%s' is not an address: use http://HOST:PORT in each line"
            .formatted(file, Text.printable(line)));
  }
}

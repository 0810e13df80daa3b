package dev.millrace.mount;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.NativeCall;
import dev.millrace.base.ProcessUser;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandleProxies;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.cryptomator.jfuse.api.Fuse;
import org.cryptomator.jfuse.api.FuseBuilder;

/// Finds libfuse 3 on this machine, and reports any missing prerequisite for mounting.
final class FuseLibrary {
  /// The number of requests that a [Mount] serves concurrently. Further requests wait, with no
  /// deadline of their own.
  static final int THREADS = 128;

  /// The first libfuse version (3.12) that limits the number of threads, by default to 10.
  private static final int FIRST_VERSION_WITH_THREAD_LIMIT = 312;

  private static final Path DEVICE = Path.of("/dev/fuse");
  private static final String INSTALL = "install the package fuse3";

  /// The file names of libfuse. Without the development package there is no `libfuse3.so`, which
  /// jFUSE would look for.
  private static final List<String> NAMES = List.of("libfuse3.so.3", "libfuse3.so.4");

  private FuseLibrary() {}

  /// Returns a jFUSE builder that uses this machine's libfuse, after checking that this user can
  /// mount.
  ///
  /// @throws MillraceException UNSUPPORTED
  static FuseBuilder builder() {
    Path library = usableLibrary();
    try {
      FuseBuilder builder = Fuse.builder();
      builder.setLibraryPath(library.toString());
      return builder;
    } catch (UnsupportedOperationException e) {
      throw unsupportedError("this kind of processor is not supported", "use x86-64 or AArch64");
    }
  }

  /// Returns the path of libfuse, after checking that this user can mount.
  ///
  /// @throws MillraceException UNSUPPORTED
  static Path usableLibrary() {
    if (!System.getProperty("os.name", "").equals("Linux")) {
      throw unsupportedError("this system is not Linux", "use 'millrace sync'");
    }
    if (!Files.exists(DEVICE)) {
      throw unsupportedError(
          "there is no " + DEVICE, "run 'modprobe fuse', or give the container that device");
    }
    if (!Files.isWritable(DEVICE)) {
      throw unsupportedError("this user may not open " + DEVICE, "as root, set its mode to 0666");
    }
    if (!ProcessUser.isRoot()
        && Stream.of("/usr/bin", "/bin", "/usr/local/bin")
            .noneMatch(folder -> Files.isExecutable(Path.of(folder, "fusermount3")))) {
      throw unsupportedError("fusermount3 is not installed", INSTALL);
    }
    return library();
  }

  private static Path library() {
    String machine = System.getProperty("os.arch", "").replace("amd64", "x86_64") + "-linux-gnu";
    return Stream.of("/usr", "/", "/usr/local")
        .flatMap(root ->
            Stream.of("lib/" + machine, "lib64", "lib").map(folder -> Path.of(root, folder)))
        .flatMap(folder -> NAMES.stream().map(folder::resolve))
        .filter(Files::isReadable)
        .findFirst()
        .orElseThrow(() -> unsupportedError("libfuse3 is not installed", INSTALL));
  }

  /// Returns the mount options that set the number of threads. The library must already be loaded.
  static List<String> threadOptions() {
    var version =
        NativeCall.bind(
            SymbolLookup.loaderLookup().findOrThrow("fuse_version"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT));
    return MethodHandleProxies.asInterfaceInstance(IntSupplier.class, version).getAsInt()
            >= FIRST_VERSION_WITH_THREAD_LIMIT
        ? List.of("max_threads=" + THREADS)
        : List.of();
  }

  static MillraceException unsupportedError(String why, String remedy) {
    return new MillraceException(ErrorCode.UNSUPPORTED, "FUSE: " + why + ": " + remedy);
  }
}

package dev.millrace.cli.command;

import java.util.Optional;

/// The version of this program, from the manifest of its jar.
public final class ProductVersion {
  private ProductVersion() {}

  public static String current() {
    return Optional.ofNullable(ProductVersion.class.getPackage().getImplementationVersion())
        .orElse("development");
  }
}

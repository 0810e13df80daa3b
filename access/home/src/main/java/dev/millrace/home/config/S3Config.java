package dev.millrace.home.config;

import java.net.URI;
import java.util.Optional;
import java.util.OptionalInt;

/// The settings of the S3 endpoint.
///
/// @param port absent when it is not set; 0 for any free port
/// @param url the address that clients are given; absent to derive it
public record S3Config(OptionalInt port, Optional<URI> url) {
  /// The port when none is set.
  public static final int USUAL_PORT = 9000;
}

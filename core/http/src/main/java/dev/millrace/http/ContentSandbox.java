package dev.millrace.http;

import java.util.regex.Pattern;

/// The Content Security Policy for serving users' files, which prevents their scripts from running.
/// Pure.
public final class ContentSandbox {
  /// Matches plain audio and video types. It excludes types that end in `+xml`, which browsers
  /// treat as documents, and lists of types, of which browsers use the last.
  private static final Pattern MEDIA = Pattern.compile("(?i)(audio|video)/[a-z0-9.-]+ *(;[^,]*)?");

  private ContentSandbox() {}

  /// Returns the policy for a content type. Every file gets a unique origin, except for video and
  /// audio. The browser's player requests those files again, which it couldn't do from another
  /// origin.
  public static String policy(String contentType) {
    return MEDIA.matcher(contentType).matches() ? "sandbox allow-same-origin" : "sandbox";
  }
}

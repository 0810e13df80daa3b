package dev.millrace.http;

import java.util.regex.Pattern;

/// Chooses the Content Security Policy for serving users' files, which prevents any scripts in them
/// from running.
public final class ContentSandbox {
  /// Matches plain audio and video types. It excludes types that end in `+xml`, which browsers
  /// treat as documents, and lists of types, of which browsers use the last.
  private static final Pattern MEDIA = Pattern.compile("(?i)(audio|video)/[a-z0-9.-]+ *(;[^,]*)?");

  private ContentSandbox() {}

  /// Returns the policy for a content type. The policy gives every file its own unique origin,
  /// except for video and audio. The browser's media player makes further requests for those files,
  /// and it couldn't do so from a different origin.
  public static String policy(String contentType) {
    return MEDIA.matcher(contentType).matches() ? "sandbox allow-same-origin" : "sandbox";
  }
}

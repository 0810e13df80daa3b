package dev.millrace.console.share;

import dev.millrace.http.Exchange;
import java.util.regex.Pattern;

/// Recognises the programs that fetch a link to show a preview of it in a chat. Many accept any
/// media type, as `curl` does, and would get the file and use up a download.
final class LinkPreviews {
  /// Matches the `User-Agent` of preview fetchers: generic words such as `preview` or `crawler`, a
  /// `compatible; …bot` comment, or the name of a known chat service.
  private static final Pattern AGENTS =
      Pattern.compile(
          "preview|unfurl|crawler|opengraph|externalhit|pagerenderer|compatible;[^)]{0,100}bot|"
              + "slack(?:bot|-imgproxy)|(?:telegram|discord|twitter|linkedin|apple|face|zoom)bot|"
              + "mattermost-bot|iframely|embedly|mastodon|"
              + "^(?:whatsapp|signal|viber|synapse|rocket\\.chat|webexteams|threema)",
          Pattern.CASE_INSENSITIVE);

  private LinkPreviews() {}

  static boolean isPreviewRequest(Exchange exchange) {
    return exchange.header("User-Agent").filter(AGENTS.asPredicate()).isPresent();
  }
}

package dev.millrace.model.image;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The identity and origin of a stored image, as recorded in its file's metadata.
///
/// @param architecture the CPU architecture as Docker names it, such as `amd64`
/// @param id the digest of the image's configuration, which Docker calls the image ID
/// @param digests the digests of the image's index and manifest, if it came with any
/// @param references the normalised references under which the image is known
public record ImageInfo(
    String architecture, String id, List<String> digests, List<String> references) {
  /// The architectures on which workers can run, in alphabetical order.
  public static final List<String> ARCHITECTURES = List.of("amd64", "arm64");

  private static final String ARCHITECTURE = "millrace-image";
  private static final String ID = "millrace-image-id";
  private static final String DIGESTS = "millrace-image-digests";
  private static final String REFERENCES = "millrace-image-references";

  /// The limit on the total length of the digests. Together with the limit on references, it keeps
  /// the metadata below 2 KiB.
  private static final int MAX_DIGEST_CHARS = 450;

  private static final int MAX_REFERENCE_CHARS = 1350;

  /// Drops duplicates, and the last digests and references if there are too many to store.
  public ImageInfo {
    digests = distinctWithinLimit(digests, MAX_DIGEST_CHARS);
    references = distinctWithinLimit(references, MAX_REFERENCE_CHARS);
  }

  private static List<String> distinctWithinLimit(List<String> words, int maxChars) {
    List<String> kept = new ArrayList<>();
    int chars = 0;
    for (String word : words) {
      if (!kept.contains(word)) {
        chars += word.length() + 1;
        if (chars > maxChars) {
          break;
        }
        kept.add(word);
      }
    }
    return List.copyOf(kept);
  }

  /// Reads a file's metadata. The result is empty for any file that is not an image.
  public static Optional<ImageInfo> in(Map<String, String> metadata) {
    return Optional.ofNullable(metadata.get(ARCHITECTURE))
        .map(architecture ->
            new ImageInfo(
                architecture,
                metadata.getOrDefault(ID, ""),
                words(metadata.getOrDefault(DIGESTS, "")),
                words(metadata.getOrDefault(REFERENCES, ""))));
  }

  private static List<String> words(String text) {
    return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
  }

  /// The metadata to store with the image's file.
  public Map<String, String> metadata() {
    Map<String, String> metadata = new HashMap<>();
    metadata.put(ARCHITECTURE, architecture);
    metadata.put(ID, id);
    metadata.put(DIGESTS, String.join(" ", digests));
    metadata.put(REFERENCES, String.join(" ", references));
    metadata.values().removeIf(String::isEmpty);
    return Map.copyOf(metadata);
  }

  /// Translates an architecture's name in Java or `uname` to its name in images.
  public static String architectureOf(String osArch) {
    return switch (osArch) {
      case "x86_64" -> "amd64";
      case "aarch64" -> "arm64";
      default -> osArch;
    };
  }

  /// Whether this is the image that a reference means. A digest identifies an image in any
  /// repository.
  public boolean matches(ImageReference reference) {
    return references.contains(reference.toString())
        || reference.digest().filter(digests::contains).isPresent();
  }

  /// Returns a copy that also has these digests and references, after its own.
  public ImageInfo alsoKnownAs(List<String> moreDigests, List<String> moreReferences) {
    return new ImageInfo(
        architecture,
        id,
        Stream.concat(digests.stream(), moreDigests.stream()).toList(),
        Stream.concat(references.stream(), moreReferences.stream()).toList());
  }
}

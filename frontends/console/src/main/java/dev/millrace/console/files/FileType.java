package dev.millrace.console.files;

import dev.millrace.model.ObjectKey;
import java.util.Locale;
import java.util.Optional;

/// A file's type, as determined by its extension.
///
/// @param icon the name of an icon in `icons.svg`
/// @param mediaType the media type, if browsers can show or play the file. SVG has none, because it
///   can contain scripts
public record FileType(String label, String icon, Optional<String> mediaType) {
  static final FileType TABLE = new FileType("Table", "table", Optional.empty());

  static final FileType PARQUET = new FileType("Parquet table", "table", Optional.empty());
  public static final FileType WORKBOOK = new FileType("Workbook", "table", Optional.empty());

  public static FileType of(ObjectKey key) {
    String name = key.value().toLowerCase(Locale.ROOT);
    String ending = name.contains(".") ? name.substring(name.lastIndexOf('.') + 1) : "";
    return switch (ending) {
      case "csv", "tsv" -> TABLE;
      case "png", "gif", "webp", "jpeg" -> media("Image", "image/" + ending);
      case "jpg" -> media("Image", "image/jpeg");
      case "tif", "tiff", "bmp" -> new FileType("Image", "image", Optional.empty());
      case "parquet" -> PARQUET;
      case "xlsx" -> WORKBOOK;
      case "pdf" -> media("PDF", "application/pdf");
      case "wav", "flac", "aac" -> media("Audio", "audio/" + ending);
      case "mp3" -> media("Audio", "audio/mpeg");
      case "m4a" -> media("Audio", "audio/mp4");
      case "ogg", "oga", "opus" -> media("Audio", "audio/ogg");
      case "mp4", "m4v", "mov" -> media("Video", "video/mp4");
      case "webm" -> media("Video", "video/webm");
      case "edf", "bdf" -> new FileType("Recording", "signal", Optional.empty());
      default -> new FileType("File", "file", Optional.empty());
    };
  }

  private static FileType media(String label, String type) {
    return new FileType(label, type.startsWith("image/") ? "image" : "file", Optional.of(type));
  }
}

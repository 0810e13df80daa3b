package dev.millrace.model.search;

import java.util.Locale;

/// The file types by which a search can be filtered, as determined by the file extension.
public enum FileKind {
  FOLDER,
  DOCUMENT,
  TABLE,
  IMAGE,
  RECORDING,
  AUDIO,
  VIDEO,
  ARCHIVE,
  OTHER;

  public static FileKind of(String path) {
    return switch (path.substring(Math.max(0, path.lastIndexOf('.'))).toLowerCase(Locale.ROOT)) {
      case ".pdf", ".doc", ".docx", ".odt", ".rtf", ".txt", ".md", ".tex", ".pages" -> DOCUMENT;
      case ".ppt", ".pptx", ".odp" -> DOCUMENT;
      case ".csv", ".tsv", ".xls", ".xlsx", ".xlsm", ".ods", ".numbers", ".parquet" -> TABLE;
      case ".png", ".jpg", ".jpeg", ".gif", ".webp", ".bmp", ".tif", ".tiff", ".svg" -> IMAGE;
      case ".heic", ".avif", ".dcm", ".czi", ".nd2", ".lif" -> IMAGE;
      case ".edf", ".bdf", ".hea" -> RECORDING;
      case ".wav", ".flac", ".aac", ".mp3", ".m4a", ".ogg", ".oga", ".opus" -> AUDIO;
      case ".mp4", ".m4v", ".mov", ".webm", ".avi", ".mkv" -> VIDEO;
      case ".zip", ".tar", ".gz", ".tgz", ".bz2", ".xz", ".zst", ".7z", ".rar" -> ARCHIVE;
      default -> path.endsWith("/") ? FOLDER : OTHER;
    };
  }
}

package dev.millrace.sql.job;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.tables.Source;
import dev.millrace.tables.TableFile;

/// The format in which an input file of a SQL query is read.
enum FileFormat {
  /// Text with any separator, or a workbook.
  CSV,
  JSON,
  PARQUET;

  private static final int HEAD_BYTES = 16;

  /// Detects a file's format from its extension, or failing that from its first bytes.
  static FileFormat of(Source file) {
    if (file.name().matches("(?is).*\\.(?:parquet|parq|pq)")) {
      return PARQUET;
    }
    if (file.name().matches("(?is).*\\.(?:json|jsonl|ndjson)(?:\\.gz|\\.zst|\\.bz2)?")) {
      return JSON;
    }
    if (TableFile.isTable(file.name())) {
      return CSV;
    }
    String head = new String(file.bytes(0, HEAD_BYTES), ISO_8859_1);
    if (head.matches("(?s)PAR1\\p{Cntrl}.*")) {
      return PARQUET;
    }
    return head.matches("(?s)\\[?\\s*\\{\\s*\".*") ? JSON : CSV;
  }
}

package dev.millrace.s3client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.s3client.protocol.UriCoding;
import dev.millrace.s3client.protocol.XmlElement;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Lists the keys under a prefix in a remote bucket. Each call queries the server, and holds one
/// page in memory at a time.
///
/// @param server sends a request, like [S3Client#response]
/// @param versioned whether to list versions, which servers without versioning can't do
public record ObjectListing(
    Function<Request, BufferedResponse> server, String bucket, String prefix, boolean versioned) {
  /// @param next the query parameters for the next page; empty on the last page
  /// @param unfinished the key whose versions may continue on the next page
  private record Page(
      List<ListedVersion> entries, Map<String, String> next, Optional<String> unfinished) {}

  /// All objects, or all versions and delete markers.
  public Stream<ListedVersion> entries() {
    return pages().flatMap(page -> page.entries().stream());
  }

  /// Groups the entries by key, and passes each group to `action` once it is complete.
  ///
  /// @param newGroup creates an empty group for a key
  /// @param add adds an entry to its group
  public <K> void forEachKey(
      Function<String, K> newGroup, BiConsumer<K, ListedVersion> add, Consumer<K> action) {
    Map<String, K> keys = new LinkedHashMap<>();
    pages()
        .forEach(page -> {
          page.entries()
              .forEach(entry -> add.accept(keys.computeIfAbsent(entry.key(), newGroup), entry));
          for (String key : List.copyOf(keys.keySet())) {
            if (!page.unfinished().equals(Optional.of(key))) {
              action.accept(Objects.requireNonNull(keys.remove(key)));
            }
          }
        });
  }

  private Stream<Page> pages() {
    return Stream.iterate(
            Optional.of(page(Map.of())),
            Optional::isPresent,
            last -> last.map(Page::next).filter(next -> !next.isEmpty()).map(this::page))
        .map(Optional::orElseThrow);
  }

  private Page page(Map<String, String> cursor) {
    Map<String, String> query = new HashMap<>(cursor);
    query.putAll(versioned ? Map.of("versions", "") : Map.of("list-type", "2"));
    query.putAll(Map.of("prefix", prefix, "encoding-type", "url"));
    Page page =
        server
            .apply(Request.get(bucket, query))
            .read(versioned ? "ListVersionsResult" : "ListBucketResult", this::read);
    if (!cursor.isEmpty() && page.next().equals(cursor)) {
      throw repeatedPageError();
    }
    return page;
  }

  private Page read(XmlElement xml) {
    UnaryOperator<String> decode =
        xml.text("EncodingType").orElse("").equals("url") ? UriCoding::decodeQuery : key -> key;
    List<ListedVersion> entries =
        xml.children().stream()
            .filter(child -> List.of("Contents", "Version", "DeleteMarker").contains(child.name()))
            .map(child -> entry(child, decode))
            .toList();
    if (!xml.required("IsTruncated").flag()) {
      return new Page(entries, Map.of(), Optional.empty());
    }
    if (!versioned) {
      String token = xml.required("NextContinuationToken").text();
      return new Page(entries, Map.of("continuation-token", token), Optional.empty());
    }
    String marker = decode.apply(xml.required("NextKeyMarker").text());
    Map<String, String> next = new HashMap<>(Map.of("key-marker", marker));
    xml.text("NextVersionIdMarker")
        .filter(id -> !id.isEmpty())
        .ifPresent(id -> next.put("version-id-marker", id));
    // MinIO appends its listing state to the key marker.
    return new Page(
        entries, next, Optional.of(marker.replaceFirst("\\[minio_cache:[^\\[\\]]*]$", "")));
  }

  private ListedVersion entry(XmlElement xml, UnaryOperator<String> decode) {
    boolean marker = xml.name().equals("DeleteMarker");
    return new ListedVersion(
        decode.apply(xml.required("Key").text()),
        versioned ? xml.text("VersionId").filter(id -> !id.isEmpty()).orElse("null") : "",
        marker,
        xml.optional("IsLatest").map(XmlElement::flag).orElse(!versioned),
        marker ? 0 : xml.required("Size").number(),
        marker ? "" : xml.text("ETag").orElse("").replace("\"", ""),
        OffsetDateTime.parse(xml.required("LastModified").text()).toInstant().toEpochMilli());
  }

  private static MillraceException repeatedPageError() {
    return new MillraceException(
        ErrorCode.BAD_INPUT,
        "the server keeps returning the same page of the listing: use a smaller prefix");
  }
}

package dev.millrace.model.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Limits;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ImageReferenceTest {
  private static final String DIGEST = "sha256:" + "0".repeat(64);

  @ParameterizedTest
  @CsvSource({
    "debian, docker.io/library/debian:latest",
    "docker://debian:12.1-slim, docker.io/library/debian:12.1-slim",
    "index.docker.io/debian, docker.io/library/debian:latest",
    "nf-core/a__b, docker.io/nf-core/a__b:latest",
    "localhost/a, localhost/a:latest",
    "localhost:5000, docker.io/library/localhost:5000",
    "host:5000/a/b, host:5000/a/b:latest",
    "[::1]:5000/a:1, [::1]:5000/a:1",
    "quay.io/biocontainers/bwa:0.7.17--h5bf99c6_8, quay.io/biocontainers/bwa:0.7.17--h5bf99c6_8",
    "a@#, docker.io/library/a@#",
    "a:1@#, docker.io/library/a:1@#"
  })
  void referencesAreNormalisedAsInDocker(String text, String expected) {
    assertThat(ImageReference.parse(text.replace("#", DIGEST)))
        .hasToString(expected.replace("#", DIGEST));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "Debian",
        "a:",
        "-a",
        "a b",
        "a//b",
        "a.b/../c",
        "a@sha256:12",
        "http://a/b",
        "/a"
      })
  void invalidReferencesAreRefused(String text) {
    assertThat(ImageReference.tryParse(text)).isEmpty();
  }

  @Test
  void aDigestTakesPrecedenceOverATag() {
    var image = new ImageInfo("amd64", "id", List.of(DIGEST), List.of("docker.io/library/a:1"));
    assertThat(image.matches(ImageReference.parse("a:2@" + DIGEST))).isTrue();
    assertThat(image.matches(ImageReference.parse("a:1@" + DIGEST.replace('0', '1')))).isFalse();
    assertThat(image.matches(ImageReference.parse("a"))).isFalse();
  }

  @Test
  void theMetadataAlwaysFits() {
    List<String> many = IntStream.range(0, 999).mapToObj(i -> "x" + i).toList();
    var image = new ImageInfo("amd64", DIGEST, many, many);
    assertThat(image.metadata().toString()).hasSizeLessThan(Limits.METADATA_BYTES);
    assertThat(ImageInfo.in(image.metadata())).contains(image);
  }
}

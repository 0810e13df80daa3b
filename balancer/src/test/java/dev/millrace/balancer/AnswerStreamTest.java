package dev.millrace.balancer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.model.JobId;
import dev.millrace.model.Stored;
import dev.millrace.model.task.AnswerNews;
import dev.millrace.wire.peer.BalancerCalls;
import dev.millrace.wire.peer.Codec;
import dev.millrace.worker.MemoryContentStore;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AnswerStreamTest {
  private static final JobId JOB = new JobId(new Id128(1, 2));

  private final MemoryContentStore store = new MemoryContentStore();
  private final ByteArrayOutputStream sink = new ByteArrayOutputStream();

  @Test
  void theRestOfThePublishedAnswerFollowsThePieces() {
    Iterator<AnswerNews> news =
        List.of(pieces("ab", ""), pieces(), pieces("c"), new AnswerNews.Whole(stored("abcde")))
            .iterator();
    List<Integer> asked = new ArrayList<>();
    Codec<AnswerNews> codec = BalancerCalls.ANSWER.answer();
    new AnswerStream(
            (_, task) -> {
              asked.add(task);
              return codec.read(codec.write(news.next()));
            },
            store::open)
        .write(JOB, sink);

    assertThat(sink.toString(UTF_8)).isEqualTo("abcde");
    assertThat(asked).containsExactly(0, 2, 2, 3);
  }

  @Test
  void aPieceThatWasFreedGivesTheFailureOfItsJob() {
    var cancelled = new MillraceException(ErrorCode.CANCELLED, JobViews.cancelled(JOB));
    store.failNextRead(ErrorCode.CORRUPT_DATA);
    AnswerStream stream =
        new AnswerStream(
            (_, task) -> {
              if (task > 0) {
                throw cancelled;
              }
              return pieces("ab");
            },
            store::open);

    assertThatThrownBy(() -> stream.write(JOB, sink)).isSameAs(cancelled);
    assertThat(sink.size()).isZero();
  }

  private AnswerNews pieces(String... texts) {
    return new AnswerNews.Pieces(Stream.of(texts).map(this::stored).toList());
  }

  private Stored stored(String text) {
    return store.store(text.getBytes(UTF_8));
  }
}

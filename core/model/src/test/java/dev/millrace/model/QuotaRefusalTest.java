package dev.millrace.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorMessage;
import dev.millrace.base.MillraceException;
import dev.millrace.model.quota.Quota;
import dev.millrace.model.quota.QuotaScope;
import dev.millrace.model.quota.StorageUse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class QuotaRefusalTest {
  @Test
  void theRefusedChangeIsADetail() {
    var quota = new Quota(Optional.of(10L), Optional.of(1L), "", "anna");
    QuotaScope scope = QuotaScope.ofAccount("1");
    for (StorageUse change : List.of(StorageUse.ofVersions(11, 0), StorageUse.ofVersions(0, 2))) {
      Throwable refusal = catchThrowable(() -> quota.require(scope, StorageUse.NONE, change));
      assertThat(Quota.neededSpace(ErrorMessage.of((MillraceException) refusal))).contains(change);
    }
  }

  @Test
  void theDetailsGiveTheExactSizeWhateverTheMessageSays() {
    var quota = new Quota(Optional.of(10L), Optional.empty(), "", "anna");
    StorageUse change = StorageUse.ofVersions(123_456_789, 0);
    var refusal =
        (MillraceException)
            catchThrowable(() -> quota.require(QuotaScope.ofAccount("1"), StorageUse.NONE, change));
    ErrorMessage error = ErrorMessage.of(refusal);

    assertThat(Quota.neededSpace(error.reworded("other words"))).contains(change);
    assertThat(Quota.neededSpace(ErrorMessage.of(ErrorCode.PROGRAM_FAILED, error.text())))
        .isEmpty();
    assertThat(Quota.neededSpace(new ErrorMessage(error.text(), Optional.empty()))).isEmpty();
  }
}

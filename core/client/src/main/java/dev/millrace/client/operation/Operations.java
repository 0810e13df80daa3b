package dev.millrace.client.operation;

import java.util.ArrayList;
import java.util.List;

/// The table of all operations.
public final class Operations {
  private Operations() {}

  public static List<Operation<?, ?>> all() {
    List<Operation<?, ?>> all = new ArrayList<>();
    all.addAll(AccountOperations.ALL);
    all.addAll(AccessKeyOperations.ALL);
    all.addAll(AccessOperations.ALL);
    all.addAll(AlertOperations.ALL);
    all.addAll(AnalysisOperations.ALL);
    all.addAll(AttentionOperations.ALL);
    all.addAll(AuditOperations.ALL);
    all.addAll(CohortOperations.ALL);
    all.addAll(DutyOperations.ALL);
    all.addAll(EraseOperations.ALL);
    all.addAll(EventOperations.ALL);
    all.addAll(BackupOperations.ALL);
    all.addAll(SnapshotFileOperations.ALL);
    all.addAll(FileOperations.ALL);
    all.addAll(FindOperations.ALL);
    all.addAll(HealthOperations.ALL);
    all.addAll(HistoryOperations.ALL);
    all.addAll(ImportOperations.ALL);
    all.addAll(LinkOperations.ALL);
    all.addAll(FirstDayOperations.ALL);
    all.addAll(MinioUserOperations.ALL);
    all.addAll(MoveOperations.ALL);
    all.addAll(NetworkOperations.ALL);
    all.addAll(ResourceOperations.ALL);
    all.addAll(PolicyOperations.ALL);
    all.addAll(PreviewOperations.ALL);
    all.addAll(QuotaOperations.ALL);
    all.addAll(SandboxOperations.ALL);
    all.addAll(ResultOperations.ALL);
    all.addAll(RetentionOperations.ALL);
    all.addAll(RuleOperations.ALL);
    all.addAll(RunNoticeOperations.ALL);
    all.addAll(RunnerOperations.ALL);
    all.addAll(TrashOperations.ALL);
    all.addAll(SignInOperations.ALL);
    all.addAll(SignInAdminOperations.ALL);
    all.addAll(UploadOperations.ALL);
    all.addAll(UseOperations.ALL);
    all.addAll(VolunteerOperations.ALL);
    all.addAll(WatcherOperations.ALL);
    all.addAll(WorkflowOperations.ALL);
    all.addAll(WorkflowReportOperations.ALL);
    return all;
  }
}

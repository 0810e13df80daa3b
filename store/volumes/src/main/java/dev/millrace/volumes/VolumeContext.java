package dev.millrace.volumes;

import dev.millrace.base.IdSource;
import dev.millrace.model.DiskId;
import java.util.concurrent.Executor;

/// The services and settings that all volumes on a disk share.
record VolumeContext(
    CheckedDisk io,
    DiskId disk,
    StoreOptions options,
    FreeSpace space,
    RecordFile records,
    IdSource ids,
    Executor syncs,
    StoreBudget budget,
    UnsavedChanges unsaved,
    DiskTotals totals) {}

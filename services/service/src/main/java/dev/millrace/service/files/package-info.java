/// File operations that go beyond reading and writing: search, the trash, history, and previews of
/// a change's consequences.
///
/// Each public handler class registers its operations in `addTo`, checks the caller's permissions,
/// and then queries or changes the catalog. Start with `Trash`, which also suspends the links to
/// deleted files. `NameHistories` and `MoveTrail` reconstruct a file's past across moves, and
/// `ChangePreviews` uses `WriteForecast` to predict who would gain access and what would expire.
@NullMarked
package dev.millrace.service.files;

import org.jspecify.annotations.NullMarked;

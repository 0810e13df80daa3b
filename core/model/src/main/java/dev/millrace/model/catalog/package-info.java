/// The commands that change the catalog and the queries that read it. They are plain values, and
/// are the same whether the catalog is in this process or another one.
///
/// Start with `CatalogCommand` and `CatalogQuery`, whose type parameter is the result type. The
/// caller builds a command with all the ids that it needs, the leader adds the time, and every
/// replica executes it atomically. A `CommandId` ensures that a resent command is executed only
/// once, and long query results arrive as `Page`s. Features without commands of their own keep
/// their state in general records (`StoredRecord` and `RecordChange`).
@NullMarked
package dev.millrace.model.catalog;

import org.jspecify.annotations.NullMarked;

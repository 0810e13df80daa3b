/// The catalog's byte formats: codecs between the `model` types and the messages in
/// `catalog.proto`. The comment at the top of that file gives the rules for changing a message.
///
/// Start with `CallCodec`, which frames a call to the catalog and its response. It uses
/// `CommandCodec` or `QueryCodec` for the request, and `ResultCodec` for the result. `RowCodec`
/// encodes the rows that the catalog stores, and `ValueCodec` has the values that they all share.
/// Equal rows must encode to identical bytes, so maps are written in key order.
@NullMarked
package dev.millrace.wire.catalog;

import org.jspecify.annotations.NullMarked;

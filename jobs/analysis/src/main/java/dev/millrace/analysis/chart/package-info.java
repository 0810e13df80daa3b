/// Chart files. Each has one series, with levels of its minima and maxima.
///
/// ```
/// file      = (block | page)* directory length:int magic:long         big-endian
/// block     = entry*                     of one level, about 12 KiB
/// entry     = step:varint value:float                    in level 0; NaN begins a gap
///           | step:varint gap:byte min:float max:float   above; NaN if there is no value
/// page      = link*                      up to 128 blocks
/// link      = firstMicros:long offset:long length:int
/// directory = count:int level*
/// level     = widthMicros:long count:int link*           its pages
/// ```
///
/// Level 0 has the samples. An entry of a higher level covers a time of the level's width, which
/// begins at a multiple of that width. Times without samples have no entry. A `step` is the time
/// since the entry before, less the same time of that entry, as a zigzag varint. Both times are 0
/// at the start of a block.
///
/// Since release 0.6.0, a long series of evenly spaced samples is packed. Its directory has one
/// more level after the counted ones, which replaces the first two. The blocks of that level are:
///
/// ```
/// packed = count:short run* values
/// run    = count:short firstSeconds:double stepSeconds:double
/// values = 4:byte float*
///        | width:byte decimals:byte base:int code*    (base + code) / 10^decimals; 0 is NaN
/// ```
@NullMarked
package dev.millrace.analysis.chart;

import org.jspecify.annotations.NullMarked;

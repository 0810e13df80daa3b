/// The chart file format, which lets the console draw any time range of a long series with a few
/// small reads. Each file holds one series, plus successively coarser levels of its minima and
/// maxima. An analysis writes the file with `ChartWriter`, and `ChartReader` turns it into a
/// `ChartView`.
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
/// Level 0 holds the samples. An entry in a higher level covers an interval of the level's width,
/// starting at a multiple of that width. Intervals without samples have no entry. A `step` is
/// delta-of-delta encoded as a zigzag varint: it is the time since the previous entry, minus the
/// previous such interval. Both intervals are 0 at the start of a block.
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

package dev.millrace.cluster.volume;

import dev.millrace.model.Volume;
import dev.millrace.wire.volume.VolumePart;
import java.util.List;

/// A planned change of a volume that has shards, or is to have them.
///
/// @param next the volume's policy and members afterwards
/// @param filled the parts of `next` that get what they lack
/// @param sources all parts that can be read, the best first
/// @param dropped the parts that are deleted at the end
record StripeMove(
    Volume next, List<VolumePart> filled, List<VolumePart> sources, List<VolumePart> dropped) {
  /// Returns the parts of `next` that make a stray needless: those of its own position, or else
  /// all.
  static List<VolumePart> replacing(Volume next, VolumePart part) {
    List<VolumePart> members = VolumePart.of(next);
    List<VolumePart> alike =
        members.stream().filter(member -> member.stored().equals(part.stored())).toList();
    return alike.isEmpty() ? members : alike;
  }
}

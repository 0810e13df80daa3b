package dev.millrace.service.review;

import dev.millrace.client.access.Caller;
import java.util.List;
import java.util.Map;

/// What the policies and ACLs of S3 add to a review.
public interface S3Findings {
  /// The access that they give at a place.
  ///
  /// @param reviewer in whose name it would be ended
  /// @param accounts the name of each account, by its id
  List<Finding> at(Place place, Caller reviewer, Map<String, String> accounts);

  /// Describes each `Deny` that may apply at a place.
  List<String> denials(Place place, Map<String, String> accounts);
}

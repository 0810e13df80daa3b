package dev.millrace.service.accounts;

import dev.millrace.client.access.Caller;

/// What accounts need to know of policies in the language of AWS.
public interface PolicyRules {
  /// Takes the rights from a caller that bucket policies deny, for the front doors other than S3.
  ///
  /// @param confidential whether the request came by HTTPS or from this machine
  Caller outsideS3(Caller caller, boolean confidential);

  /// Fails with INVALID_ARGUMENT unless this can be the policy of an access key.
  void checkOfKey(String json);
}

package dev.millrace.balancer.admission;

import dev.millrace.client.Jobs.PrefixInput;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Sha256;
import dev.millrace.wire.task.ResultKey;
import java.util.List;

/// A job's inputs as they were requested: some by name, and some by key prefix. Immutable.
///
/// @param parts in order
record InputParts(List<Part> parts) {
  InputParts {
    parts = List.copyOf(parts);
  }

  /// A sequence of consecutive inputs.
  sealed interface Part {
    List<ObjectRef> refs();

    List<String> labels();
  }

  /// Inputs that were named one by one.
  ///
  /// @param refs exact versions
  record Exact(List<ObjectRef> refs, List<String> labels) implements Part {}

  /// All objects under a prefix.
  ///
  /// @param digest the digest of the matching objects
  /// @param refs the matching objects
  record Prefixed(PrefixInput prefix, Sha256 digest, List<ObjectRef> refs) implements Part {
    @Override
    public List<String> labels() {
      return refs.stream().map(ref -> prefix.labelHead() + ref.key().value()).toList();
    }
  }

  /// The digest of all inputs, which is part of the key under which a result is found for reuse.
  Sha256 digest() {
    ResultKey.Inputs digest = new ResultKey.Inputs();
    for (Part part : parts) {
      switch (part) {
        case Exact exact -> digest.exact(exact.refs(), exact.labels());
        case Prefixed prefixed -> digest.prefix(prefixed.digest());
      }
    }
    return digest.digest();
  }

  /// All inputs in order.
  List<ObjectRef> refs() {
    return parts.stream().flatMap(part -> part.refs().stream()).toList();
  }

  /// Returns the label of each input in [#refs]. A label is the name under which the program sees
  /// the input.
  List<String> labels() {
    return parts.stream().flatMap(part -> part.labels().stream()).toList();
  }
}

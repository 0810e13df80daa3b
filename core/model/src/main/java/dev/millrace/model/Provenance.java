package dev.millrace.model;

import java.util.List;
import java.util.Optional;

/// Where a job's answer comes from, in addition to its spec.
///
/// @param program the digest of the program, without its arguments
/// @param result the key under which the answer is recorded, made from program, arguments and
///   inputs. It is absent for a job that runs without reuse
/// @param reusedFrom the job that computed the answer, when this job reused a recorded answer. The
///   spec of that job has the inputs, and the spec of this job has none
/// @param tookFrom the job whose results for unchanged inputs were reused
/// @param nodes the nodes that computed the answer, in order of their ids; empty until it is
///   published
/// @param notLimited the resources that the job's machine can't limit for programs, such as
///   `processors`
/// @param notes what the runs of a command found, for people; empty until it is published
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public record Provenance(
    Sha256 program,
    Optional<Sha256> result,
    Optional<JobId> reusedFrom,
    Optional<JobId> tookFrom,
    List<NodeId> nodes,
    List<String> notLimited,
    VolunteerWork volunteers,
    List<String> notes) {
  public Provenance {
    nodes = List.copyOf(nodes);
    notLimited = List.copyOf(notLimited);
    notes = List.copyOf(notes);
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public Provenance(
      Sha256 program,
      Optional<Sha256> result,
      Optional<JobId> reusedFrom,
      Optional<JobId> tookFrom,
      List<NodeId> nodes,
      List<String> notLimited,
      VolunteerWork volunteers) {
    this(program, result, reusedFrom, tookFrom, nodes, notLimited, volunteers, List.of());
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public Provenance(
      Sha256 program,
      Optional<Sha256> result,
      Optional<JobId> reusedFrom,
      Optional<JobId> tookFrom,
      List<NodeId> nodes,
      List<String> notLimited) {
    this(program, result, reusedFrom, tookFrom, nodes, notLimited, VolunteerWork.NONE);
  }

  /// The provenance of a job that is going to run.
  public static Provenance of(Sha256 program, Optional<Sha256> result) {
    return new Provenance(
        program,
        result,
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of(),
        VolunteerWork.NONE,
        List.of());
  }

  public Provenance withNothingTaken() {
    return new Provenance(
        program, result, reusedFrom, Optional.empty(), nodes, notLimited, volunteers, notes);
  }

  public Provenance withTaken(JobId from) {
    return new Provenance(
        program, result, reusedFrom, Optional.of(from), nodes, notLimited, volunteers, notes);
  }

  public Provenance withNodes(List<NodeId> computedBy) {
    return new Provenance(
        program, result, reusedFrom, tookFrom, computedBy, notLimited, volunteers, notes);
  }

  public Provenance withNotLimited(List<String> lacking) {
    return new Provenance(program, result, reusedFrom, tookFrom, nodes, lacking, volunteers, notes);
  }

  public Provenance with(VolunteerWork work) {
    return new Provenance(program, result, reusedFrom, tookFrom, nodes, notLimited, work, notes);
  }

  public Provenance withNotes(List<String> others) {
    return new Provenance(
        program, result, reusedFrom, tookFrom, nodes, notLimited, volunteers, others);
  }
}

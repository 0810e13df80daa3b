package dev.millrace.worker.executable;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.program.ShellPipeline;
import dev.millrace.sandbox.CommandWrapper;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A shell command with the checks that fail its run if any part of it fails, and that never change
/// what it prints. Used for one run.
///
/// `pipefail` can't do this. It changes the outcome of `if sort | grep -q X`, and fails `sort |
/// head`. So the command runs with `-e` only, and reports the statuses that the shell would ignore
/// on standard error (see [DiscardedFiles]). This class judges those reports:
///
/// - In a plain pipeline, each stage but the last reports its own failure.
/// - In any other script, traps report the statuses of its pipelines and the failures of its
///   subshells. They also keep `-e` from ending the script on an accepted status.
///
/// A stage before the end of a pipeline may die of SIGPIPE. A *predicate*, such as `grep` or
/// `test`, answers "no" with the status 1, which is a failure only as the status of the whole
/// command.
final class CheckedCommand {
  /// The variable that holds the traps, so that error messages show only the user's text.
  static final String VARIABLE = "MILLRACE_CHECKS";

  private static final int SIGPIPE_STATUS = 141;
  private static final int XARGS_STATUS = 123;
  private static final int MAX_FAILURES = 2;

  private static final String STAGE = "/stage";
  private static final String SUBSHELL = "/subshell";
  private static final String PIPELINE = "/pipeline";
  private static final String COMMAND = "/command";
  private static final String LAST_STAGE = "/last";
  private static final String SEPARATOR = "\u001f";

  /// Finds the call of a predicate in shell text. Both Java and bash read this expression.
  private static final Pattern PREDICATE =
      Pattern.compile(
          "(^|[(|;&{`]) *([A-Za-z_0-9]+=[^ ]* +)*([^ ]*/)?"
              + "((z|bz|xz|zstd)?[ef]?grep|rg|diff|cmp|expr|test|let|read|\\[+)( |$)|^[(][(]");

  /// Matches a predicate that is run only for its status. As a statement of a script that never
  /// reads `$?`, it is an assertion, and its "no" is a failure.
  private static final String ASSERTION =
      "^(test|\\[+|cmp|diff|[ef]?grep( +-[-a-zA-Z]+)* +(-[a-zA-Z]*q[a-zA-Z]*|--quiet)) |^[(][(][^=]*([<>]|[=!]=)";

  private static final Pattern READS_STATUS = Pattern.compile("\\$\\{?(\\?|PIPESTATUS)");

  private static final Pattern MENTIONS_PREDICATE =
      Pattern.compile("grep|\\b(rg|diff|cmp|expr|test|let|read)\\b|\\[ |\\(\\(");

  /// The `ERR` trap runs where `-e` is about to end a shell, and in a command substitution, where
  /// `-e` is off. `_mr_off` is set while it has turned `-e` off to survive an accepted status.
  /// Descriptor 99 is the original standard error. The expression is matched in a subshell, which
  /// preserves `BASH_REMATCH`.
  private static final String ON_ERROR =
      """
      exec 99>&2
      _mr_off= _mr_seen= _mr_level=-1 _mr_recent=(:) _mr_jobs=() _mr_job=
      _mr_report() { printf '\\0%s%%s\\37%%s\\37%%.200s\\0' "$@" >&99; }
      _mr_accepts() {
        [[ " $_mr_ok " != *" $1 "* ]] || return 0
        [[ $1 = 1 ]] || return 1
        if [[ $2 != 1 && $_mr_compound ]]; then _mr_report %s 1 "$3"; return 0; fi
        ([[ ${3%%%%\\'*} =~ $_mr_predicate ]] && ! [[ $_mr_guard && $3 =~ $_mr_guard ]])
      }
      set -ET
      trap '_mr_status=$? _mr_stages=${#PIPESTATUS[@]}
        if [[ $- != *e* && ! $_mr_off ]]; then
          if [[ $_mr_substitutions && $BASH_SUBSHELL != 0 && $_mr_status != 1 && $BASH_COMMAND != *"2>"* ]]
          then _mr_report %s $_mr_status ""; fi
        elif _mr_accepts $_mr_status $_mr_stages "$BASH_COMMAND"; then
          if [[ $_mr_survives ]]; then _mr_off=1; set +e; fi
        elif [[ $BASH_SUBSHELL != 0 || $_mr_off ]]; then _mr_report %s $_mr_status ""; fi' ERR
      """
          .formatted(CommandWrapper.MARK, LAST_STAGE, SUBSHELL, SUBSHELL);

  /// The `DEBUG` trap runs before each simple command, when `PIPESTATUS` still describes the
  /// previous pipeline. It reports those statuses, whether it has seen them before, and the most
  /// recent commands, which are that pipeline's stages. An `EXIT` trap makes it run once more at
  /// the end of each shell. The last argument restores `$_`.
  private static final String BEFORE_COMMAND =
      """
      _mr_check() {
        if (($# > 2)); then
          local all= repeated=0 status
          for status in "${@:1:$#-1}"; do all+="$status "; done
          [[ $all != "$_mr_seen" ]] || repeated=1
          _mr_seen=$all
          if [[ ${all%% * } = *[1-9]* ]] && [[ $- = *e* || $BASH_SUBSHELL != 0 ]]; then
            printf -v status '\\37%%.200s' "${_mr_recent[@]:0:$#-1}"
            printf '\\0%s\\37%%s\\37%%s%%s\\0' "$all" $repeated "$status" >&99
          fi
        elif [[ $BASH_COMMAND != "$_mr_recent" ]]; then
          _mr_seen=
        fi
        if ((_mr_level != BASH_SUBSHELL)); then
          _mr_level=$BASH_SUBSHELL _mr_jobs=() _mr_job=${!-}
          trap : EXIT
        elif [[ ${!-} != "$_mr_job" ]]; then
          _mr_job=$! _mr_jobs[$!]=$_mr_recent
        fi
        _mr_recent=("$BASH_COMMAND" "${_mr_recent[@]:0:11}")
        if [[ $_mr_off && $- != *e* ]]; then _mr_off=; set -e; fi
      }
      """
          .formatted(CommandWrapper.MARK + PIPELINE);

  /// Makes a `wait` without arguments report the statuses of the background jobs, which the `DEBUG`
  /// trap has recorded. A job that was killed hasn't failed.
  private static final String CHECKED_WAIT =
      """
      wait() {
        local _mr_pid _mr_end
        if (($# == 0)) && [[ $- = *e* ]]; then
          for _mr_pid in "${!_mr_jobs[@]}"; do
            builtin wait $_mr_pid 2> /dev/null && continue || _mr_end=$?
            ((_mr_end > 128)) || _mr_report %s $_mr_end "${_mr_jobs[_mr_pid]}"
          done
        fi
        _mr_jobs=()
        builtin wait "$@" && return 0 || return
      }
      """
          .formatted(COMMAND);

  private static final String CALL_CHECK = "_mr_check \"${PIPESTATUS[@]}\" \"$_\"";

  private static final Pattern PIPE = Pattern.compile("(?<!\\|)\\|(?!\\|)");

  /// Matches the syntax that can start a subshell.
  private static final Pattern SUBSHELLS = Pattern.compile("[|&(`]");

  private static final Pattern DEFINES_FUNCTION = Pattern.compile("\\(\\s*\\)|\\bfunction\\b");
  private static final Pattern SETS_ERREXIT = Pattern.compile("\\bset\\s+-\\w*e|-o\\s+errexit");
  private static final Pattern CLEARS_ERREXIT = Pattern.compile("\\bset\\s+\\+\\w*[eo]");
  private static final Pattern WAITS = Pattern.compile("\\bwait\\b");
  private static final Pattern SUBSTITUTES_PROCESS = Pattern.compile("[<>]\\(|\\bcoproc\\b");
  private static final Pattern SETS_XTRACE = Pattern.compile("\\bset\\s+-\\w*x|xtrace");
  private static final Pattern USES_STATUS =
      Pattern.compile("\\b(if|while|until)\\b|&&|\\|\\||[!]|\\$\\{?\\?");
  private static final Pattern PIPES_INTO_COMPOUND =
      Pattern.compile("\\|\\s*(while|until|for|if|case|[{(])");

  private static final Pattern PIPES_FROM_COMPOUND =
      Pattern.compile("(\\b(done|fi|esac)|[})])\\s*\\|(?!\\|)");
  private static final Pattern BACKGROUND_COMPOUND =
      Pattern.compile("(\\b(done|fi|esac)|[})])\\s*&(?![&>])");
  private static final Pattern XARGS_GREP = Pattern.compile("\\bxargs\\b[^|;]*grep\\b");

  /// Matches what Python, Rust, `xargs` and others print instead of dying of SIGPIPE.
  private static final Pattern BROKEN_PIPE =
      Pattern.compile("Broken ?[Pp]ipe|terminated by signal 13");

  private final String command;
  private final List<Integer> okStatuses;
  private final Optional<ShellPipeline> pipeline;

  /// The first failures, by the text of their commands.
  @GuardedBy("this")
  private final Map<String, Integer> failures = new LinkedHashMap<>();

  /// A status that may come from a predicate inside a loop, a function or `xargs`, or from a real
  /// failure. Only a failure would print an error.
  @GuardedBy("this")
  private OptionalInt doubtful = OptionalInt.empty();

  /// @param okStatuses the exit statuses, besides 0, that count as success
  CheckedCommand(String command, List<Integer> okStatuses) {
    this.command = command;
    this.okStatuses = okStatuses;
    this.pipeline = ShellPipeline.parse(command);
  }

  /// Returns the text for `bash -e -c`, and adds what it needs to the run's variables.
  String forBash(Map<String, String> variables) {
    if (pipeline.isPresent()) {
      return withReportingStages(pipeline.get());
    } else if (!mayAcceptStatus() && !has(SUBSHELLS)) {
      return command;
    }
    variables.put(VARIABLE, "unset " + VARIABLE + "\n" + traps());
    return "eval \"$" + VARIABLE + "\"; : \"$0\"; " + command;
  }

  /// Returns the text for a shell without such traps. A script there gets `pipefail` only if none
  /// of its commands looks at a status, and if the shell has that option.
  String forPosixShell() {
    if (pipeline.isPresent()) {
      return withReportingStages(pipeline.get());
    } else if (!has(PIPE)) {
      return command;
    }
    return (has(USES_STATUS) ? "" : "command set -o pipefail 2> /dev/null || ")
        + DiscardedFiles.REPORT_NO_PIPEFAIL
        + "; "
        + command;
  }

  private String withReportingStages(ShellPipeline plain) {
    List<ShellPipeline.Command> stages = plain.commands();
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < stages.size() - 1; i++) {
      text.append(
          "{ %s || printf '\\0%s\\37%%s\\37%%s\\0' $? %s >&2; } | "
              .formatted(stages.get(i).text(), CommandWrapper.MARK + STAGE, i));
    }
    return text + stages.getLast().text();
  }

  private boolean has(Pattern syntax) {
    return syntax.matcher(command).find();
  }

  private boolean mayAcceptStatus() {
    return !okStatuses.isEmpty() || has(MENTIONS_PREDICATE);
  }

  private String traps() {
    // A script that sets -e itself would also stop in a shell.
    String onError =
        "_mr_ok='%s' _mr_survives=%s _mr_compound=%s _mr_substitutions=%s _mr_predicate='%s' _mr_guard='%s'\n"
                .formatted(
                    okStatuses.stream()
                        .map(it -> " " + it)
                        .collect(Collectors.joining("", "" + SIGPIPE_STATUS, "")),
                    has(SETS_ERREXIT) ? "" : "yes",
                    has(PIPES_INTO_COMPOUND) && !command.contains("pipefail") ? "yes" : "",
                    has(CLEARS_ERREXIT) ? "" : "yes",
                    PREDICATE.pattern(),
                    has(READS_STATUS) ? "" : ASSERTION)
            + ON_ERROR;
    boolean checksJobs = has(WAITS) && !has(SUBSTITUTES_PROCESS);
    // A script that mentions pipefail has chosen how its pipelines are checked.
    if (!(has(PIPE) || checksJobs) || command.contains("pipefail")) {
      return onError
          + (mayAcceptStatus() || command.contains("pipefail")
              ? "trap '[[ $_mr_off && $- != *e* ]] && { _mr_off=; set -e; }; : \"$_\"' DEBUG\n"
              : "");
    }
    return onError
        + BEFORE_COMMAND
        + (checksJobs ? CHECKED_WAIT : "")
        + (has(DEFINES_FUNCTION) ? "trap : RETURN\n" : "")
        + "trap '%s' DEBUG\n"
            .formatted(has(SETS_XTRACE) ? "{ " + CALL_CHECK + "; } 2> /dev/null" : CALL_CHECK);
  }

  /// Takes a report from standard error. Returns false if it isn't one of this class.
  synchronized boolean accept(String report) {
    List<String> fields = List.of(report.split(SEPARATOR, -1));
    if (fields.size() < 2 || !fields.get(1).matches("(\\d{1,3} ?)+")) {
      return false;
    }
    List<Integer> statuses =
        Stream.of(fields.get(1).strip().split(" ")).map(Integer::valueOf).toList();
    switch (fields.getFirst()) {
      case SUBSHELL -> {
        if (!isAccepted(statuses.getFirst())) {
          fail("", statuses.getFirst());
        }
      }
      case LAST_STAGE -> judgeUnknown(statuses.getFirst());
      case COMMAND -> {
        if (has(BACKGROUND_COMPOUND)) {
          judgeUnknown(statuses.getFirst());
        } else {
          judge(fields.getLast(), fields.getLast(), statuses.getFirst());
        }
      }
      case STAGE -> {
        List<ShellPipeline.Command> stages =
            pipeline.map(ShellPipeline::commands).orElse(List.of());
        for (int i = 0; i < stages.size(); i++) {
          if (fields.getLast().equals(Integer.toString(i))) {
            judge(i + stages.get(i).text(), stages.get(i).text(), statuses.getFirst());
          }
        }
      }
      case PIPELINE ->
          judgePipeline(
              statuses,
              fields.stream().skip(3).toList().reversed(),
              /* repeated= */ fields.size() > 2 && fields.get(2).equals("1"));
      default -> {
        return false;
      }
    }
    return true;
  }

  /// @param recent the simple commands that were started last, in order
  /// @param repeated whether the previous report had the same statuses. They are then left over
  ///   from that pipeline, unless the recent commands are a whole pipeline of the script
  @GuardedBy("this")
  private void judgePipeline(List<Integer> statuses, List<String> recent, boolean repeated) {
    String script = command.replaceAll("\\\\\\n|\\s", "");
    String stages = Pattern.quote(String.join("|", recent).replaceAll("\\s", ""));
    if ((repeated && !Pattern.compile(stages + "(?![|&])").matcher(script).find())
        || Pattern.compile(stages + "\\|\\|(true|:)").matcher(script).find()) {
      return;
    }
    // A stage such as a loop isn't among the commands, which then can't be matched to the statuses.
    boolean aligned =
        recent.size() == statuses.size()
            && Stream.of(PIPES_INTO_COMPOUND, PIPES_FROM_COMPOUND, DEFINES_FUNCTION)
                .noneMatch(this::has);
    for (int i = 0; i < statuses.size() - 1; i++) {
      if (aligned) {
        judge(recent.get(i), recent.get(i), statuses.get(i));
      } else {
        judgeUnknown(statuses.get(i));
      }
    }
  }

  /// @param stage tells the command from the others that may fail
  @GuardedBy("this")
  private void judge(String stage, String text, int status) {
    if (status == XARGS_STATUS && XARGS_GREP.matcher(text).find()) {
      doubtful = OptionalInt.of(status);
    } else if (!isAccepted(status) && !(status == 1 && isPredicate(text))) {
      fail(stage, status);
    }
  }

  /// Judges the status of a command whose text isn't known.
  @GuardedBy("this")
  private void judgeUnknown(int status) {
    if (isAccepted(status)) {
      return;
    }
    if ((status == 1 && has(MENTIONS_PREDICATE)) || (status == XARGS_STATUS && has(XARGS_GREP))) {
      doubtful = OptionalInt.of(status);
    } else {
      fail("status " + status, status);
    }
  }

  private boolean isAccepted(int status) {
    return status == 0 || status == SIGPIPE_STATUS || okStatuses.contains(status);
  }

  /// Only the command's start counts, because an argument such as an awk program may contain any
  /// text.
  private static boolean isPredicate(String text) {
    return PREDICATE.matcher(text).lookingAt();
  }

  @GuardedBy("this")
  private void fail(String stage, int status) {
    if (failures.size() < MAX_FAILURES) {
      failures.putIfAbsent(stage, status);
    }
  }

  /// Returns the status of the first part of the command that failed without ending it.
  ///
  /// @param errorTail the end of standard error. It excuses a single stage that complains of a
  ///   broken pipe
  synchronized OptionalInt ignoredFailure(String errorTail) {
    if (doubtful.isPresent() && !errorTail.isBlank()) {
      fail("", doubtful.getAsInt());
    }
    return failures.isEmpty() || (failures.size() == 1 && BROKEN_PIPE.matcher(errorTail).find())
        ? OptionalInt.empty()
        : OptionalInt.of(failures.values().iterator().next());
  }
}

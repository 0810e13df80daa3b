package dev.millrace.system.house;

import com.sun.source.tree.DoWhileLoopTree;
import com.sun.source.tree.ForLoopTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.WhileLoopTree;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Forbids a timer that `Duties` does not know: a pause in a loop without a counter, in a file that
/// starts threads. [BannedCalls] has the timers of the JDK. A comment `// NOLINT: …` with a reason
/// excuses a pause.
final class TimerRule implements JavaRule {
  private static final Pattern STARTS_THREADS =
      Pattern.compile("Thread\\s*\\.(?:ofVirtual|ofPlatform|startVirtualThread)|Executors\\.new");
  private static final Pattern PAUSE =
      Pattern.compile("(?:Thread|TimeUnit\\.\\w+)\\.sleep|Waits\\.pause|(?:\\w+\\.)?parkNanos");

  @Override
  public List<Violation> violations(JavaSource source) {
    List<Violation> found = new ArrayList<>();
    if (!BannedCalls.Where.MAIN.holds(source) || !STARTS_THREADS.matcher(source.bare()).find()) {
      return found;
    }
    new TreePathScanner<@Nullable Void, @Nullable Void>() {
      @Override
      public @Nullable Void visitMethodInvocation(
          MethodInvocationTree call, @Nullable Void unused) {
        if (PAUSE.matcher(String.valueOf(call.getMethodSelect())).matches()
            && isInLoop(getCurrentPath())
            && !source.isExcused(source.line(call))) {
          found.add(source.violation(call, "a timer", "declare a Duty, and start it with Duties"));
        }
        return super.visitMethodInvocation(call, null);
      }
    }.scan(source.unit(), null);
    return found;
  }

  private static boolean isInLoop(TreePath path) {
    for (Tree outer : path) {
      if (outer instanceof WhileLoopTree
          || outer instanceof DoWhileLoopTree
          || (outer instanceof ForLoopTree loop && loop.getInitializer().isEmpty())) {
        return true;
      }
    }
    return false;
  }
}

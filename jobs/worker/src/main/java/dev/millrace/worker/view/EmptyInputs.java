package dev.millrace.worker.view;

import dev.millrace.program.StoredFile;
import dev.millrace.program.Subprocess;
import java.nio.file.Path;
import java.util.Map;

/// The folder of inputs for a [Subprocess] that is started before its inputs are known. The folder
/// is a [View], which exposes stored files as local paths. It is empty until `fill` is called.
public final class EmptyInputs {
  private final View view;
  private final RunFiles files = new RunFiles();

  /// @param folder the view's location on this machine
  /// @param inside the path at which the process sees the folder inside its sandbox
  EmptyInputs(MountedView mountedView, Path folder, String inside) {
    this.view = mountedView.view();
    files.setVariable(Subprocess.INPUTS, inside);
    files.addViewInFolder(view, folder, inside, mountedView::close);
  }

  /// The files that the process sees. The caller must close them.
  public RunFiles files() {
    return files;
  }

  /// Makes the inputs visible. Call this once, before the process looks for any of them.
  public void fill(Map<String, StoredFile> inputs) {
    WithOptionFiles.requireValidFileTree(inputs.keySet(), "input");
    view.fill(inputs);
  }
}

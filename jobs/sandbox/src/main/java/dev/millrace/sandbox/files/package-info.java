/// Prepares the files of this machine that sandboxed programs may see.
///
/// Start with `HostView`, which lists the system folders, the `InstalledFiles` and the
/// administrator's `SharedFolders`. `ExposedFiles` makes a job's own files readable by the user
/// that programs run as (`RunAs`). For a container image, `ImageFiles` prepares the unpacked root,
/// and `HostTools` copies the few host programs that Millrace's scripts need inside it.
///
/// An unpacked image is untrusted: resolve its links with `ImageFiles`, which keeps them inside the
/// image's root.
@NullMarked
package dev.millrace.sandbox.files;

import org.jspecify.annotations.NullMarked;

/// The changes that `millrace setup` makes to the machine. Start with `NodeService`, which creates
/// the service account and folders, and installs and starts the systemd unit. `AppArmorProfile` and
/// `FusermountProfile` add the rules that the sandbox needs on Ubuntu, and `SeLinux` explains a
/// start that SELinux blocked. All external programs are run through `SystemTools`.
@NullMarked
package dev.millrace.cli.setup;

import org.jspecify.annotations.NullMarked;

/// The framework that all commands share. Start with `Command`: a command declares its options in a
/// `Syntax`, which parses the command line into `Arguments`, and then runs with a `Session`, which
/// provides the node connection, the output and the exit status. `ObjectName` and `SelectedObjects`
/// resolve the names of stored files. `NodeAccess`, `Supervision` and `BackupReader` are
/// implemented outside this module, so that commands don't depend on the node's code.
@NullMarked
package dev.millrace.cli.command;

import org.jspecify.annotations.NullMarked;

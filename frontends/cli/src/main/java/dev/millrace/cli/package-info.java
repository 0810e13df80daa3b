/// The entry point of the command line. Start with `CommandLine`: it looks up the command in
/// `Commands`, parses the arguments against the command's `Syntax`, runs the command with a
/// `Session`, and turns the outcome into an exit status. The commands themselves are in
/// subpackages, grouped by subject. They use [dev.millrace.client.Millrace], and only `NodeAccess`
/// knows where the node runs and how to reach it.
@NullMarked
package dev.millrace.cli;

import org.jspecify.annotations.NullMarked;

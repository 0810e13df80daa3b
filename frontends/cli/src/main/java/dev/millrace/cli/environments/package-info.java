/// The command `environments`: stores conda environments, venvs and container images.
@NullMarked
package dev.millrace.cli.environments;

import org.jspecify.annotations.NullMarked;

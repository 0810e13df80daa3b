/// Matching for the search of files and folders by name. Start with `NameQuery`, which parses the
/// user's text once and is then tested against each path in a listing. `FileKind` filters the
/// matches by file extension.
@NullMarked
package dev.millrace.model.search;

import org.jspecify.annotations.NullMarked;

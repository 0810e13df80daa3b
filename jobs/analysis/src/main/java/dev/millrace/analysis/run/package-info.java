/// The client-side API that the command line and the console use to find recordings, analyse them,
/// and read the results. Start with `Analyses`.
///
/// `Recordings` groups files into recordings and names them, `Templates` looks up the template, and
/// `Analyses` starts an analysis for each recording and later reads its report. `StoredSource` lets
/// the analysis code read a stored file through the client API.
@NullMarked
package dev.millrace.analysis.run;

import org.jspecify.annotations.NullMarked;

/// Reads and analyses recordings of sampled signals in the WFDB and EDF formats. Start with
/// `Signals`.
///
/// A `SignalReader` streams the recording one frame at a time, so the size of a file does not
/// matter. `ChannelRoles` classifies each channel as an ECG lead, a vital sign or another waveform.
/// `VitalSignTable` passes the vital signs to the table analysis, and `Waveforms` cleans and charts
/// the samples and feeds the leads to the ECG analysis. `docs/design/analysis.md` describes the
/// formats.
@NullMarked
package dev.millrace.analysis.signal;

import org.jspecify.annotations.NullMarked;

/// An example plug-in that counts how often each value of a field occurs in lines of text. Start
/// with `TallyInstruction`.
package org.example.tally;

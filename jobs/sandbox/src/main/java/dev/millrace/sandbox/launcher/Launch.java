package dev.millrace.sandbox.launcher;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The node's request to the launcher process ([LauncherMain]) to start one sandboxed program, with
/// an empty environment.
///
/// @param streams the paths of the pipes for standard input, output and error
/// @param user the user and group to switch to, or [#SAME_USER]
/// @param landlockAbi the version of Landlock to use; 0 applies neither Landlock nor the filter
/// @param filter the path of the seccomp program
/// @param readable the files and folders that the program can read and execute
/// @param writable the files and folders that it can also change
public record Launch(
    List<String> command,
    List<String> streams,
    int user,
    int landlockAbi,
    String filter,
    List<String> readable,
    List<String> writable) {
  public static final int SAME_USER = -1;

  public void writeTo(DataOutputStream out) throws IOException {
    write(command, out);
    write(streams, out);
    out.writeInt(user);
    out.writeInt(landlockAbi);
    out.writeUTF(filter);
    write(readable, out);
    write(writable, out);
    out.flush();
  }

  static Launch readFrom(DataInputStream in) throws IOException {
    return new Launch(
        read(in), read(in), in.readInt(), in.readInt(), in.readUTF(), read(in), read(in));
  }

  private static void write(List<String> words, DataOutputStream out) throws IOException {
    out.writeInt(words.size());
    for (String word : words) {
      out.writeUTF(word);
    }
  }

  private static List<String> read(DataInputStream in) throws IOException {
    List<String> words = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      words.add(in.readUTF());
    }
    return words;
  }
}

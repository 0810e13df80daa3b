package dev.millrace.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectRef;
import java.util.regex.Pattern;

/// Uses an entry point as the account of a [Trial] would. A driver implements one nested interface
/// for each thing that its entry point can do. Every method throws [Refused] if the store declines
/// the request, and an `AssertionError` if it fails in any other way, such as with a usage error or
/// an internal one.
interface Driver {
  interface Reads extends Driver {
    /// Reads [Trial#INPUT], and returns everything that the person receives or is told.
    String read(Trial trial);
  }

  interface Writes extends Driver {
    /// Stores at least one file in [Trial#OUTPUT_FOLDER].
    void write(Trial trial);
  }

  interface Deletes extends Driver {
    void delete(Trial trial, String key);
  }

  interface Destroys extends Driver {
    /// Permanently deletes the only stored version of a file that is in the trash.
    void destroy(Trial trial, ObjectRef version);
  }

  interface Renames extends Driver {
    /// Gives a file another name in the same folder.
    void rename(Trial trial, String key, String name);
  }

  interface Touches extends Driver {
    /// Changes the modification time or other metadata of [Trial#INPUT], but not its content.
    void touch(Trial trial);
  }

  /// An entry point that runs a program on [Trial#INPUT].
  interface Computes extends Reads, Writes {
    /// Stores the results in [Trial#OUTPUT_FOLDER] of `bucket`, and returns what the person is
    /// told.
    String compute(Trial trial, BucketName bucket);

    @Override
    default String read(Trial trial) {
      var own = new BucketName(trial.user());
      return compute(trial, own) + trial.contents(own, Trial.OUTPUT_FOLDER);
    }

    @Override
    default void write(Trial trial) {
      compute(trial, trial.bucket());
    }
  }

  /// The error that an entry point showed to the person.
  final class Refused extends RuntimeException {
    /// Why the store declines a request, and the words by which a person can tell.
    enum Reason {
      PERMISSION("permission|Access_?Denied"),
      /// A folder that the person may not read looks like one that doesn't exist.
      UNREADABLE("permission|Access_?Denied|no such|ENOENT"),
      ROLE("administrator"),
      LOCK("locked|retention|retained"),
      QUOTA("quota"),
      EXISTING_FILE("exists|kept|would replace|someone saved|is a directory"),
      MISSING_FILE("not found|no such|NoSuchKey|ENOENT"),
      LINK("symbolic link"),
      UNDECIDED("await a decision");

      private final Pattern words;

      Reason(String words) {
        this.words = Pattern.compile(words, Pattern.CASE_INSENSITIVE);
      }
    }

    Refused(String message) {
      super(message);
    }

    /// Fails unless the error gives this reason.
    void assertReason(Reason reason) {
      assertThat(getMessage())
          .as("a refusal for the reason %s", reason)
          .containsPattern(reason.words);
    }
  }
}

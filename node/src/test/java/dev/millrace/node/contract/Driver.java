package dev.millrace.node.contract;

import dev.millrace.model.BucketName;

/// Uses an entry point as the account of a [Trial] would. A driver implements one nested interface
/// for each thing that its entry point can do. Every method throws [Refused] if the person would
/// see an error.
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
    Refused(String message) {
      super(message);
    }
  }
}

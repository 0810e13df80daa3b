package dev.millrace.backup.format;

import dev.millrace.backup.targets.BackupTarget;
import dev.millrace.base.Bytes;
import dev.millrace.client.operation.BackupOperations.SealedTarget;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.model.WrappedKey;
import dev.millrace.wire.seal.MasterKeys;
import java.util.Base64;
import java.util.Map;

/// All that opens a target.
///
/// @param variables those of the AWS tools, for an S3 server
public record TargetSecrets(String address, Map<String, String> variables, BackupKey key) {

  private static final String NAME = "variables";

  record Variables(Map<String, String> values) {}

  /// Opens what [#seal] has made.
  public static TargetSecrets of(SealedTarget sealed, MasterKeys keys) {
    Base64.Decoder base64 = Base64.getDecoder();
    var key = new BackupKey(keys.unwrap(wrappedKey(sealed)));
    byte[] json = key.open(NAME, base64.decode(sealed.variables())).orElseThrow();
    return new TargetSecrets(sealed.target(), RecordJson.read(json, Variables.class).values(), key);
  }

  /// Whether these keys open a target.
  public static boolean opens(SealedTarget sealed, MasterKeys keys) {
    return MasterKeys.wrapperOf(wrappedKey(sealed)).filter(keys::has).isPresent();
  }

  private static WrappedKey wrappedKey(SealedTarget sealed) {
    return new WrappedKey(
        sealed.masterKeyNumber(), Bytes.copyOf(Base64.getDecoder().decode(sealed.wrappedKey())));
  }

  /// The form in which the catalog keeps them.
  public SealedTarget seal(MasterKeys keys) {
    WrappedKey wrapped = key.wrap(keys);
    Base64.Encoder base64 = Base64.getEncoder();
    return new SealedTarget(
        target().address(),
        wrapped.masterKeyNumber(),
        base64.encodeToString(wrapped.wrapped().toArray()),
        base64.encodeToString(key.seal(NAME, RecordJson.bytes(new Variables(variables)))));
  }

  public BackupTarget target() {
    return BackupTarget.at(address, variables);
  }

  /// As [Repository#open].
  public Repository open() {
    return Repository.open(target(), key);
  }

  @Override
  public String toString() {
    return "TargetSecrets[" + address + "]";
  }
}

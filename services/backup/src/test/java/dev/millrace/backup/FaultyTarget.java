package dev.millrace.backup;

import dev.millrace.backup.targets.BackupTarget;
import dev.millrace.base.ErrorCode;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.ObjLongConsumer;

/// A target in memory, with faults that pass and damage that stays. Thread-safe.
public final class FaultyTarget implements BackupTarget {

  static final int SECTOR_BYTES = 4096;

  enum Fault {
    FAILED_READ,
    SHORT_READ,
    WRONG_BYTES,
    HIDDEN_FILE,
    STALE_READ,
    FAILED_LISTING,
    EMPTY_LISTING,
    STALE_LISTING,
    FAILED_WRITE,
    LOST_ANSWER,
    FAILED_DELETE
  }

  private final NavigableMap<String, byte[]> files = new TreeMap<>();
  private final Map<String, Integer> badSectors = new HashMap<>();
  private NavigableMap<String, byte[]> earlier = new TreeMap<>();
  private BiPredicate<Fault, String> strikes = (_, _) -> false;
  private int changesLeft = Integer.MAX_VALUE;
  private long capacityBytes = Long.MAX_VALUE;

  /// @param faults is asked at each call, with the name of the file or folder
  /// @param changes after so many writes and deletes, every call fails
  synchronized void misbehave(BiPredicate<Fault, String> faults, int changes) {
    strikes = faults;
    changesLeft = changes;
  }

  synchronized void behave() {
    misbehave((_, _) -> false, Integer.MAX_VALUE);
  }

  /// Stale answers show the present state from now on.
  synchronized void fillCache() {
    earlier = new TreeMap<>(files);
  }

  synchronized NavigableMap<String, byte[]> files() {
    return new TreeMap<>(files);
  }

  synchronized void putBack(Map<String, byte[]> state) {
    files.clear();
    files.putAll(state);
    badSectors.clear();
  }

  synchronized long sizeBytes() {
    return files.values().stream().mapToLong(file -> file.length).sum();
  }

  synchronized void limit(long bytes) {
    capacityBytes = bytes;
  }

  synchronized void lose(String file) {
    files.remove(file);
  }

  synchronized void zero(String file, int offset, int length) {
    byte[] bytes = Objects.requireNonNull(files.get(file)).clone();
    Arrays.fill(bytes, offset, Math.min(bytes.length, offset + length), (byte) 0);
    files.put(file, bytes);
  }

  /// Reads of this sector fail until the file is replaced.
  synchronized void breakSector(String file, int offset) {
    badSectors.put(file, offset);
  }

  @Override
  public String address() {
    return "/usb";
  }

  @Override
  public void create() {}

  private void failAt(Fault fault, String file) {
    if (changesLeft <= 0) {
      throw failure(ErrorCode.CANCELLED, "interrupted");
    }
    if (strikes.test(fault, file)) {
      throw failure(ErrorCode.IO_ERROR, "Input/output error");
    }
  }

  @Override
  public synchronized void list(String folder, ObjLongConsumer<String> each) {
    failAt(Fault.FAILED_LISTING, folder);
    if (!strikes.test(Fault.EMPTY_LISTING, folder)) {
      (strikes.test(Fault.STALE_LISTING, folder) ? earlier : files)
          .subMap(folder + "/", folder + "0")
          .forEach((file, bytes) -> each.accept(file, bytes.length));
    }
  }

  @Override
  public synchronized int read(String file, long offset, byte[] into, int length) {
    failAt(Fault.FAILED_READ, file);
    Integer bad = badSectors.get(file);
    if (bad != null && offset < bad + SECTOR_BYTES && offset + length > bad) {
      throw failure(ErrorCode.IO_ERROR, "Input/output error");
    }
    byte[] bytes = files.get(file);
    if (bytes != null && strikes.test(Fault.STALE_READ, file)) {
      bytes = earlier.get(file);
    }
    if (bytes == null || strikes.test(Fault.HIDDEN_FILE, file)) {
      return -1;
    }
    int count = Math.clamp(bytes.length - offset, 0, length);
    count = strikes.test(Fault.SHORT_READ, file) ? count / 2 : count;
    System.arraycopy(bytes, (int) Math.min(offset, bytes.length), into, 0, count);
    if (strikes.test(Fault.WRONG_BYTES, file)) {
      Arrays.fill(into, 0, count / 2, (byte) 0);
    }
    return count;
  }

  @Override
  public synchronized void write(String file, byte[] bytes, int length) {
    failAt(Fault.FAILED_WRITE, file);
    if (sizeBytes() + length > capacityBytes) {
      throw fullError();
    }
    files.put(file, Arrays.copyOf(bytes, length));
    changed(file);
  }

  @Override
  public synchronized void delete(String file) {
    failAt(Fault.FAILED_DELETE, file);
    files.remove(file);
    changed(file);
  }

  private void changed(String file) {
    badSectors.remove(file);
    changesLeft--;
    failAt(Fault.LOST_ANSWER, file);
  }
}

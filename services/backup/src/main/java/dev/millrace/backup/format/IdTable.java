package dev.millrace.backup.format;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.IntStream;

/// An off-heap hash table for the index of a backup. Each entry (*slot*) has a 128-bit id and three
/// `int` fields, numbered 0 to 2, whose meaning is up to the caller. An id may be added several
/// times: [#find] returns its first slot, and [#next] the others.
///
/// A large table is kept in a memory-mapped file, so the kernel decides how much of it stays in
/// memory. Several threads may read it as long as none modifies it.
///
/// The table uses linear probing, and grows when it is three-quarters full. Sizes are in bytes:
///
/// ```
/// a slot: | id: 16 | used flag (0 or 1): 4 | three fields: 3 × 4 |
/// ```
final class IdTable implements AutoCloseable {

  /// The value that [#find] returns for an id that isn't in the table.
  static final int ABSENT = -1;

  private static final long SLOT_BYTES = 32;
  private static final long USED_AT = 16;
  private static final long FIELDS_AT = 20;
  private static final long MAX_UNMAPPED_BYTES = 32 << 20;

  /// The multiplier for Fibonacci hashing, which is derived from the golden ratio.
  private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

  private final Path scratch;
  private Arena arena = Arena.ofShared();
  private MemorySegment slots;
  private int capacity;
  private int size;

  /// Creates a table with room for `expected` ids. It grows when needed.
  ///
  /// @param scratch the folder for the memory-mapped file
  IdTable(Path scratch, long expected) {
    this.scratch = scratch;
    this.capacity = Math.toIntExact(16 + expected * 3 / 2);
    this.slots = allocate(arena, capacity * SLOT_BYTES, scratch);
  }

  private static MemorySegment allocate(Arena arena, long bytes, Path scratch) {
    if (bytes <= MAX_UNMAPPED_BYTES) {
      return arena.allocate(bytes, Long.BYTES);
    }
    try (FileChannel file =
        FileChannel.open(
            // NOLINT: this memory-mapped file needs no encryption: it holds only ids and offsets
            Files.createTempFile(scratch, "backup-index", ""),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      // Allocate the whole file now. With a sparse file, the disk could fill up later, in the
      // middle of a memory access.
      ByteBuffer zeros = ByteBuffer.allocate(256 << 10);
      for (long written = 0; written < bytes; ) {
        written += file.write(zeros.clear());
      }
      return file.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR,
          "folder %s: %s: free %s there for the index of the backup"
              .formatted(scratch, e.getMessage(), ByteUnits.format(bytes)),
          e);
    }
  }

  /// Returns an id's first slot, or [#ABSENT]. Slot numbers can change when an id is added.
  int find(Id128 id) {
    return probe(initialSlot(id), id.high(), id.low());
  }

  /// The next slot that has the same id, or [#ABSENT].
  int next(int slot) {
    return probe(followingSlot(slot), idHalf(slots, slot, 0), idHalf(slots, slot, 1));
  }

  /// Adds a slot for an id, with all fields set to 0, and returns the slot's number.
  int add(Id128 id) {
    if (size >= capacity / 4 * 3) {
      grow();
    }
    int slot = initialSlot(id);
    while (used(slot)) {
      slot = followingSlot(slot);
    }
    slots.set(ValueLayout.JAVA_LONG, slot * SLOT_BYTES, id.high());
    slots.set(ValueLayout.JAVA_LONG, slot * SLOT_BYTES + Long.BYTES, id.low());
    slots.set(ValueLayout.JAVA_INT, slot * SLOT_BYTES + USED_AT, 1);
    size++;
    return slot;
  }

  int get(int slot, int field) {
    return slots.get(
        ValueLayout.JAVA_INT, slot * SLOT_BYTES + FIELDS_AT + (long) field * Integer.BYTES);
  }

  void set(int slot, int field, int value) {
    slots.set(
        ValueLayout.JAVA_INT, slot * SLOT_BYTES + FIELDS_AT + (long) field * Integer.BYTES, value);
  }

  Id128 id(int slot) {
    return new Id128(idHalf(slots, slot, 0), idHalf(slots, slot, 1));
  }

  /// The slots that are used.
  IntStream slots() {
    return IntStream.range(0, capacity).filter(this::used);
  }

  private boolean used(int slot) {
    return slots.get(ValueLayout.JAVA_INT, slot * SLOT_BYTES + USED_AT) != 0;
  }

  /// Reads the high 64 bits of a slot's id if `which` is 0, or the low 64 bits if it is 1.
  private static long idHalf(MemorySegment slots, int slot, long which) {
    return slots.get(ValueLayout.JAVA_LONG, slot * SLOT_BYTES + which * Long.BYTES);
  }

  /// Hashes an id to a slot. Instead of a slow `hash % capacity`, it takes the upper half of the
  /// 128-bit product `hash * capacity`, which is also always below `capacity`.
  private int initialSlot(Id128 id) {
    return (int)
        Math.unsignedMultiplyHigh(
            (id.high() * HASH_MULTIPLIER + id.low()) * HASH_MULTIPLIER, capacity);
  }

  private int followingSlot(int slot) {
    return slot + 1 == capacity ? 0 : slot + 1;
  }

  /// Searches from slot `first` to the next unused slot for the id with these halves.
  private int probe(int first, long high, long low) {
    for (int slot = first; used(slot); slot = followingSlot(slot)) {
      if (idHalf(slots, slot, 1) == low && idHalf(slots, slot, 0) == high) {
        return slot;
      }
    }
    return ABSENT;
  }

  /// Copies all entries to a larger table, and takes over that table's memory.
  private void grow() {
    var larger = new IdTable(scratch, 2L * size);
    slots()
        .forEach(slot ->
            MemorySegment.copy(
                slots,
                slot * SLOT_BYTES,
                larger.slots,
                larger.add(id(slot)) * SLOT_BYTES,
                SLOT_BYTES));
    arena.close();
    arena = larger.arena;
    slots = larger.slots;
    capacity = larger.capacity;
  }

  @Override
  public void close() {
    arena.close();
  }
}

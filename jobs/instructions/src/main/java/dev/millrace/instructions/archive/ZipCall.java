package dev.millrace.instructions.archive;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The first stage of writing a ZIP archive. Each task deflates one *piece* of the input, which
/// consists of ranges of files (*segments*). [ZipAssembly] then adds the headers, which need the
/// checksums and sizes of whole files.
///
/// A task's output has three parts: the deflated bytes of all its segments, the number of segments
/// (4 bytes), and one [Fragment] per segment, which holds that segment's CRC and sizes. The task
/// also returns a *state* for the next stage: the offset at which the deflated bytes end (8 bytes).
///
/// The ZIP writers of the JDK and Commons Compress aren't used, because they can only write a whole
/// archive in one process.
record ZipCall(int level) implements Call {
  @Override
  public Split split() {
    return new Split.Bytes(ByteUnits.MIB);
  }

  @Override
  public Combine combine() {
    return new Combine.Stages((_, pieces) -> new ZipAssembly(pieces.size()));
  }

  @Override
  public boolean createsArchive() {
    return true;
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    List<Fragment> fragments = new ArrayList<>();
    try (var deflater = new BlockDeflater(level, input, output, context)) {
      for (Segment segment : input.segments()) {
        fragments.add(deflater.deflate(segment));
      }
    }
    var table = new DataOutputStream(new BufferedOutputStream(output));
    table.writeInt(fragments.size());
    for (Fragment fragment : fragments) {
      fragment.writeTo(table);
    }
    table.flush();
    long deflatedBytes = fragments.stream().mapToLong(Fragment::deflatedBytes).sum();
    return Bytes.copyOf(ByteBuffer.allocate(Long.BYTES).putLong(deflatedBytes).array());
  }
}

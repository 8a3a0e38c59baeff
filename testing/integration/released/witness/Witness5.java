// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package witness;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HexFormat;

/** Adds what is new since b337d15d9: the streaming form of a codec. */
public class Witness5 extends Witness4 {
  public record Streamed(String command, long index) {}

  public Witness5(Path directory) {
    super(directory);
  }

  @Override
  void observe(String command, ApplyContext context) {
    super.observe(command, context);
    Codec<Streamed> codec = Codec.of(Streamed.class);
    var out = new ByteArrayOutputStream();
    try {
      codec.encodeTo(new Streamed(command, context.index()), out);
      byte[] bytes = out.toByteArray();
      note("stream", HexFormat.of().formatHex(bytes), codec.decodeFrom(new ByteArrayInputStream(bytes)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.rocksdb.RocksState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Adds what is new in 5ac6dd71: timers, effects, events, codecs and {@link RocksState}. */
public class Witness2 extends Witness {
  public sealed interface Value {}

  public record Primitives(byte a, short b, int c, long d, char e, float f, double g, boolean h)
      implements Value {}

  public record Scalars(
      String a, BigInteger b, BigDecimal c, UUID d, Instant e, Duration f, LocalDate g, DayOfWeek h)
      implements Value {}

  public record Containers(List<Value> a, Set<String> b, Map<Integer, String> c, Optional<String> d)
      implements Value {}

  final RocksState state;

  public Witness2(Path directory) {
    super(directory);
    state = RocksState.open(directory);
  }

  @Override
  void observe(String command, ApplyContext context) {
    super.observe(command, context);
    byte[] key = command.getBytes(UTF_8);
    note("timers", context.time(), context.cancel("late"), context.cancel("late"));
    context.schedule("late", context.time().plus(Duration.ofDays(36_500)), key);
    context.publish(key);
    Effect effect = Effect.of("mail", "ann", key);
    note(
        "effect", effect, effect.type(), effect.key(), effect.payload(), Effect.of("a", key).key());
    if (command.equals("trigger")) {
      context.schedule("soon", context.time(), "timer".getBytes(UTF_8));
    } else if (command.equals("timer")) {
      context.emit(effect);
    }
    observeState(key);
    observeCodecs(context.time());
  }

  private void observeState(byte[] key) {
    byte[] last = {-1};
    note("get", state.get(key), state.get(last));
    state.delete(last);
    state.put(last, key);
    state.put(key, state.digest());
    note("digest", state.digest());
    state.scan(
        new byte[0],
        (found, value) -> {
          note("scan", found, value);
          return true;
        });
  }

  private void observeCodecs(Instant time) {
    Value value =
        new Containers(
            List.of(
                new Primitives(
                    (byte) -1, (short) 300, 70_000, Long.MIN_VALUE, 'é', -0f, 0.1, false),
                new Scalars(
                    "ü",
                    BigInteger.TEN.pow(30),
                    new BigDecimal("-1.50"),
                    new UUID(1, -2),
                    time,
                    Duration.ofMillis(-1),
                    LocalDate.of(1969, 7, 20),
                    DayOfWeek.MONDAY)),
            Set.of("b", "aa", "c"),
            Map.of(-1, "x", 1000, "y", 2, "z"),
            Optional.empty());
    byte[] bytes = Codec.of(Value.class).encode(value);
    note(
        "codec",
        bytes,
        Codec.of(Value.class).decode(bytes),
        Codec.lenient(Value.class).decode(bytes));
    Codec<String> own = Codec.of(text -> text.getBytes(UTF_8), in -> new String(in, UTF_8));
    note("own codec", own.decode(own.encode("text")));
  }

  @Override
  public byte[] digest() {
    return state.digest();
  }

  @Override
  public SnapshotSource capture() {
    SnapshotSource journal = super.capture();
    SnapshotSource entries = state.capture();
    return new SnapshotSource() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        journal.writeTo(out);
        entries.writeTo(out);
      }

      @Override
      public void close() {
        entries.close();
      }
    };
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    super.restore(in, version);
    state.restore(in);
  }

  @Override
  public void close() {
    state.close();
  }

  @Override
  QuorateNode start(QuorateConfig config) {
    return QuorateNode.builder(config, this)
        .effects("mail", (payload, attempt) -> "answer".getBytes(UTF_8))
        .start();
  }

  @Override
  void trigger(QuorateNode node) throws Exception {
    node.log().submitIdempotent("trigger".getBytes(UTF_8)).join();
    while (!journalOf(node).contains("command: answer")) {
      Thread.sleep(20);
    }
  }
}

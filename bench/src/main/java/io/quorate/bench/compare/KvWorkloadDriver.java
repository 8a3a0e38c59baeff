// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvQuery;
import io.quorate.samples.kv.KvResult;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** Increments counters under a unique prefix in the key-value store of {@code quorate serve}. */
final class KvWorkloadDriver extends IncrementDriver {

  private final String prefix = "quorate-compare/" + UUID.randomUUID() + "/";
  private final List<String> keys;

  KvWorkloadDriver(CompareOptions options) {

    super(options);
    keys =
        IntStream.range(0, options.keys())
            .mapToObj(key -> padKey(prefix + key, options.payloadBytes()))
            .toList();
  }

  /**
   * Pads a key so that its increment command reaches the configured payload size. The key is padded
   * because an increment has no value to pad.
   */
  private static String padKey(String key, int payloadBytes) {
    return key + ".".repeat(Math.max(0, payloadBytes - encodeIncrement(key).length));
  }

  private static byte[] encodeIncrement(String key) {
    return KvCommand.encode(new KvCommand.Increment(key, 1));
  }

  String prefix() {
    return prefix;
  }

  /** Returns the keys that may have been written. */
  List<String> usedKeys() {
    return IntStream.range(0, keys.size()).filter(this::wasSent).mapToObj(keys::get).toList();
  }

  @Override
  byte[] increment(int client, int key, long number) {
    return encodeIncrement(keys.get(key));
  }

  @Override
  public byte[] query(int client, int key) {
    return KvQuery.encode(new KvQuery.Get(keys.get(key)));
  }

  @Override
  long decodeCounter(byte[] result) {
    return switch (KvResult.decode(result)) {
      case KvResult.Sum sum -> sum.value();
      case KvResult.Found found ->
          found.item().map(item -> Long.parseLong(item.value())).orElse(0L);
      case KvResult other ->
          throw new RunFailedException("unexpected result from the key-value store: " + other);
    };
  }
}

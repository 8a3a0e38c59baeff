// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

/** A read-only request to the store. */
public sealed interface KvQuery {

  /** Reads one key. */
  record Get(String key) implements KvQuery {}

  /**
   * Reads keys in lexicographic order.
   *
   * @param prefix the required key prefix, or empty for all keys
   * @param after the key after which to start, or empty to start at the first key
   * @param limit the maximum number of keys to return. A page ends with the empty key only if no
   *     key follows, so a limit of 1 can return two keys
   */
  record Scan(String prefix, String after, int limit) implements KvQuery {}

  /**
   * Reads changes, oldest first.
   *
   * @param prefix the required key prefix, or empty for all keys
   * @param since the revision after which to start
   * @param limit the maximum number of changes to return
   */
  record ChangesSince(String prefix, long since, int limit) implements KvQuery {}

  /** Reads the progress of a bulk load. */
  record LoadProgress(String load) implements KvQuery {}

  /** Encodes a query. */
  static byte[] encode(KvQuery query) {
    WireWriter out = new WireWriter();
    switch (query) {
      case Get get -> out.kind(1).text(get.key());
      case Scan scan -> out.kind(2).text(scan.prefix()).text(scan.after()).number(scan.limit());
      case ChangesSince changes ->
          out.kind(3).text(changes.prefix()).number(changes.since()).number(changes.limit());
      case LoadProgress progress -> out.kind(4).text(progress.load());
    }
    return out.toBytes();
  }

  /** Decodes a query. Throws {@link IllegalArgumentException} if the input is malformed. */
  static KvQuery decode(byte[] bytes) {
    WireReader in = new WireReader(bytes);
    int kind = in.kind();
    KvQuery query =
        switch (kind) {
          case 1 -> new Get(in.text());
          case 2 -> new Scan(in.text(), in.text(), in.count());
          case 3 -> new ChangesSince(in.text(), in.number(), in.count());
          case 4 -> new LoadProgress(in.text());
          default -> throw new IllegalArgumentException("query kind " + kind + " is unknown");
        };
    in.end();
    return query;
  }
}

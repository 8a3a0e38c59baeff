// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the object formats: round trips, compatibility with earlier releases and corruption
 * detection.
 */
final class ObjectFormatTest {
  private static final String GOLDEN = "objects-v1.txt";
  private static final GroupId ORDERS = GroupId.of("orders");
  private static final UUID GROUP = new UUID(0x1122334455667788L, -9);
  private static final UUID WRITER = new UUID(7, 8);
  private static final ObjectKeys KEYS = new ObjectKeys("prod", ORDERS);

  private static ChainHash hash(long seed) {
    return new ChainHash(seed * 0x9E3779B97F4A7C15L, -seed);
  }

  private static RootManifest root() {
    return new RootManifest(
        ORDERS,
        GROUP,
        new UUID(77, 78),
        12,
        5,
        new LeaderId(NodeId.of("n2"), WRITER),
        List.of(
            new EpochSlotRange(2, 90, 140, hash(89)),
            new EpochSlotRange(4, 140, 190, hash(139)),
            new EpochSlotRange(5, 190, EpochSlotRange.OPEN, hash(189))),
        new SnapshotLocation(170, 4, -3, hash(170), 1_700, 123_456),
        new SnapshotLocation(120, 2, 44, hash(120), 1_200, 100_000),
        121,
        List.of(
            new FencedEpoch(1, 90, hash(89)),
            new FencedEpoch(2, 140, hash(139)),
            new FencedEpoch(3, 140, hash(139)),
            new FencedEpoch(4, 190, hash(189))),
        5_000,
        1_700_000_000_000_000_000L,
        RootManifest.GroupState.ACTIVE);
  }

  private static RootManifest firstRoot() {
    return RootManifest.initial(
        ORDERS, GROUP, new UUID(1, 2), 1, new LeaderId(NodeId.of("n1"), WRITER), 0, 1_700L);
  }

  private static LogObject.Data data() {
    Entry entry =
        Entry.control(
            EntryKind.TAKEOVER,
            190,
            5,
            1_701,
            1_700_000_000_000_000_000L,
            hash(189),
            new byte[] {5, 6});
    return new LogObject.Data(entry, WRITER);
  }

  private static LogObject.FenceMarker fenceMarker() {
    return new LogObject.FenceMarker(
        4, 190, WRITER, 11, LogObject.FenceReason.HANDOVER, 1_700_000_000_000_000_001L);
  }

  private static SnapshotManifest manifest() {
    return new SnapshotManifest(
        new SnapshotRef(
            "snap-170",
            170,
            4,
            hash(170),
            1_700,
            1_700_000_000_000_000_002L,
            new byte[] {1, 2, 3},
            123_456,
            new byte[32]),
        50_000);
  }

  private static SnapshotLocation snapshotLocation() {
    return manifest().location(-3);
  }

  private static Map<String, byte[]> objects() {
    Map<String, byte[]> objects = new LinkedHashMap<>();
    objects.put(KEYS.root(), root().encode());
    objects.put(KEYS.slot(5, 190), data().encode(GROUP));
    objects.put(KEYS.slot(4, 190), fenceMarker().encode(GROUP));
    objects.put(KEYS.manifest(snapshotLocation()), manifest().encode(GROUP, WRITER));
    objects.put(
        KEYS.part(snapshotLocation(), 2),
        SnapshotPartCodec.encode(GROUP, WRITER, snapshotLocation(), 2, new byte[] {9, 8, 7}));
    return objects;
  }

  private static Object decode(String key, byte[] bytes) throws CorruptObjectException {
    if (key.equals(KEYS.root())) {
      return RootManifest.decode(key, ORDERS, bytes);
    }
    if (key.equals(KEYS.slot(5, 190))) {
      return LogObject.decode(key, GROUP, 5, 190, bytes);
    }
    if (key.equals(KEYS.slot(4, 190))) {
      return LogObject.decode(key, GROUP, 4, 190, bytes);
    }
    if (key.equals(KEYS.manifest(snapshotLocation()))) {
      return SnapshotManifest.decode(key, GROUP, snapshotLocation(), bytes);
    }
    return SnapshotPartCodec.decode(key, GROUP, snapshotLocation(), 2, bytes);
  }

  private static Object expected(String key) {
    if (key.equals(KEYS.root())) {
      return root();
    }
    if (key.equals(KEYS.slot(5, 190))) {
      return data();
    }
    if (key.equals(KEYS.slot(4, 190))) {
      return fenceMarker();
    }
    return key.equals(KEYS.manifest(snapshotLocation())) ? manifest() : new byte[] {9, 8, 7};
  }

  @Test
  void keysAreAsDocumented() {
    assertThat(KEYS.root()).isEqualTo("prod/8a/orders/root");
    assertThat(KEYS.slot(5, 190)).isEqualTo("prod/8a/orders/log/0000000000000005/00000000000000be");
    assertThat(KEYS.manifest(snapshotLocation()))
        .isEqualTo(
            "prod/8a/orders/snap/00000000000000aa-0000000000000004-fffffffffffffffd/manifest");
    assertThat(KEYS.part(snapshotLocation(), 2)).endsWith("/part-00002");
    assertThat(KEYS.probes()).isEqualTo("prod/8a/orders/probe/");
    assertThat(new ObjectKeys("", ORDERS).root()).isEqualTo("8a/orders/root");
  }

  @Test
  void parsesKeys() {
    assertThat(KEYS.parse(KEYS.root())).isEqualTo(new ObjectKeys.ParsedKey.RootKey());
    assertThat(KEYS.parse(KEYS.slot(5, Long.MAX_VALUE)))
        .isEqualTo(new ObjectKeys.ParsedKey.SlotKey(5, Long.MAX_VALUE));
    assertThat(KEYS.parse(KEYS.manifest(snapshotLocation())))
        .isEqualTo(new ObjectKeys.ParsedKey.SnapshotKey(170, 4, -3));
    assertThat(KEYS.parse(KEYS.part(snapshotLocation(), 7)))
        .isEqualTo(new ObjectKeys.ParsedKey.SnapshotKey(170, 4, -3));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "prod/8a/orders/",
        "prod/8a/orders/roots",
        "prod/8a/other/root",
        "prod/8a/orders/log/",
        "prod/8a/orders/log/0000000000000005/00000000000000bE",
        "prod/8a/orders/log/0000000000000005/ffffffffffffffff",
        "prod/8a/orders/log/0000000000000005/00000000000000be0",
        "prod/8a/orders/log/0000000000000005-00000000000000be",
        "prod/8a/orders/snap/00000000000000aa-0000000000000004-fffffffffffffffd",
        "prod/8a/orders/snap/00000000000000aa-0000000000000004-fffffffffffffffd/other",
        "prod/8a/orders/snap/00000000000000aa-0000000000000004-fffffffffffffffg/manifest",
        "prod/8a/orders/probe/1"
      })
  void rejectsUnrecognizedKeys(String key) {
    assertThat(KEYS.parse(key)).isNull();
  }

  @Test
  void objectsRoundTrip() throws CorruptObjectException {
    for (Map.Entry<String, byte[]> object : objects().entrySet()) {
      assertThat(decode(object.getKey(), object.getValue()))
          .as(object.getKey())
          .usingRecursiveComparison()
          .isEqualTo(expected(object.getKey()));
    }
    assertThat(RootManifest.decode("root", ORDERS, firstRoot().encode())).isEqualTo(firstRoot());
  }

  /** The golden file has format 1. Since then, only the format number of the root has changed. */
  @Test
  void decodesReleasedFormat() throws IOException, CorruptObjectException {
    Map<String, byte[]> golden = readGoldenFile();
    for (Map.Entry<String, byte[]> object : objects().entrySet()) {
      String key = object.getKey();
      byte[] old = golden.remove(key);
      assertThat(old).as("%s is missing in %s:\n%s", key, GOLDEN, render()).isNotNull();
      if (old != null) {
        assertThat(decode(key, old)).usingRecursiveComparison().isEqualTo(expected(key));
        int format = key.endsWith("/root") ? 2 : 1;
        assertThat(object.getValue()).as(key).isEqualTo(TestObjects.withFormat(old, format));
      }
    }
    assertThat(golden).isEmpty();
  }

  private static String render() {
    StringBuilder text = new StringBuilder();
    objects()
        .forEach((key, bytes) ->
            text.append(key).append(' ').append(HexFormat.of().formatHex(bytes)).append('\n'));
    return text.toString();
  }

  private static Map<String, byte[]> readGoldenFile() throws IOException {
    Map<String, byte[]> golden = new LinkedHashMap<>();
    try (InputStream in = ObjectFormatTest.class.getResourceAsStream(GOLDEN)) {
      if (in != null) {
        String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        for (String line : text.lines().toList()) {
          String[] words = line.split(" ", 2);
          golden.put(words[0], HexFormat.of().parseHex(words[1]));
        }
      }
    }
    return golden;
  }

  /**
   * Every bit flip and truncation must cause a {@code CorruptObjectException}, and no other
   * exception.
   */
  @Test
  void rejectsCorruptObjects() {
    Random random = new Random(5);
    objects()
        .forEach((key, bytes) -> {
          for (int i = 0; i < 2_000; i++) {
            byte[] flipped = bytes.clone();
            flipped[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            assertRefused(key, flipped);
            byte[] cut = Arrays.copyOf(bytes, random.nextInt(bytes.length));
            assertRefused(key, cut);
          }
        });
  }

  /** The fields of the body are validated even if the checksums match. */
  @Test
  void rejectsInvalidBodyWithValidChecksum() {
    Random random = new Random(6);
    for (int i = 0; i < 5_000; i++) {
      byte[] body = ObjectHeader.body(root().encode());
      body[random.nextInt(body.length)] ^= (byte) (1 << random.nextInt(8));
      byte[] object =
          new ObjectHeader(ObjectHeader.ObjectType.ROOT, GROUP, 5, 12, 0, WRITER).wrap(body);
      try {
        assertThat(RootManifest.decode("root", ORDERS, object)).isNotEqualTo(root());
      } catch (CorruptObjectException e) {
        assertThat(e).hasMessageStartingWith("object root cannot be used: ");
      }
    }
  }

  private static void assertRefused(String key, byte[] bytes) {
    assertThatThrownBy(() -> decode(key, bytes))
        .isInstanceOf(CorruptObjectException.class)
        .hasMessageContaining(key);
  }

  @Test
  void rejectsMisplacedAndForeignObjects() {
    byte[] data = data().encode(GROUP);
    assertThatThrownBy(() -> LogObject.decode("k", GROUP, 5, 191, data))
        .hasMessage(
            "object k cannot be used: its header (epoch 5, slot 190, part 0) does not match its"
                + " key");
    assertThatThrownBy(() -> LogObject.decode("k", GROUP, 4, 190, data))
        .isInstanceOf(CorruptObjectException.class);
    assertThatThrownBy(() -> LogObject.decode("k", new UUID(0, 1), 5, 190, data))
        .hasMessageContaining("it belongs to group");
    assertThatThrownBy(() -> RootManifest.decode("k", GroupId.of("stock"), root().encode()))
        .hasMessageContaining("the root manifest belongs to group orders, expected stock");
    assertThatThrownBy(() -> RootManifest.decode("k", ORDERS, data))
        .hasMessageContaining("expected a root");
    assertThatThrownBy(() -> LogObject.decode("k", GROUP, 5, 12, root().encode()))
        .hasMessageContaining("expected a log entry or a fence marker");
    byte[] part = SnapshotPartCodec.encode(GROUP, WRITER, snapshotLocation(), 2, new byte[3]);
    assertThatThrownBy(() -> SnapshotPartCodec.decode("k", GROUP, snapshotLocation(), 3, part))
        .isInstanceOf(CorruptObjectException.class);
    assertThatThrownBy(
            () -> SnapshotPartCodec.decode("k", GROUP, snapshotLocation(), 2, new byte[100]))
        .hasMessageContaining("not a Quorate object");
  }

  @Test
  void rejectsManifestOfAnotherSnapshot() {
    byte[] bytes = manifest().encode(GROUP, WRITER);
    SnapshotLocation other = new SnapshotLocation(170, 4, -3, hash(171), 1_700, 123_456);
    assertThatThrownBy(() -> SnapshotManifest.decode("k", GROUP, other, bytes))
        .hasMessageContaining("the root manifest expects");
  }

  @Test
  void rejectsNewerFormat() {
    byte[] bytes = TestObjects.withFormat(fenceMarker().encode(GROUP), 2);
    assertThatThrownBy(() -> LogObject.decode("k", GROUP, 4, 190, bytes))
        .hasMessageContaining("it has format 2, but this release reads only formats up to 1");
  }

  @Test
  void partsCoverTheSnapshot() {
    assertThat(manifest().partCount()).isEqualTo(3);
    assertThat(manifest().offset(2)).isEqualTo(100_000);
  }
}

// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Checksums;
import io.quorate.core.protocol.ObjectResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The object keys of one group.
 *
 * <pre>
 * {base}/{hh}/{group}/root
 * {base}/{hh}/{group}/retired/{id}
 * {base}/{hh}/{group}/nodes/{node}
 * {base}/{hh}/{group}/log/{epoch}/{slot}
 * {base}/{hh}/{group}/snap/{slot}-{epoch}-{nonce}/manifest
 * {base}/{hh}/{group}/snap/{slot}-{epoch}-{nonce}/part-{number}
 * {base}/{hh}/{group}/probe/{nonce}
 * </pre>
 *
 * <p>Part numbers have five decimal digits, and other numbers have 16 hexadecimal digits. {@code
 * hh} is a two-digit hash of the group name, which spreads groups across the bucket's partitions.
 * Every prefix ends with a slash, because S3 Express cannot list other prefixes.
 */
public final class ObjectKeys {
  private static final int DIGITS = 16;
  private static final String SNAPSHOTS = "snap/";
  private static final String LOG = "log/";
  private static final String NODES = "nodes/";
  private static final String MANIFEST = "manifest";
  private static final String PART = "part-";

  private final String prefix;

  /**
   * Creates the key layout for the given group.
   *
   * @param base the prefix of all keys; may be empty
   */
  public ObjectKeys(String base, GroupId group) {
    String hashPrefix =
        HexFormat.of()
            .toHexDigits((byte) Checksums.crc32c(group.value().getBytes(StandardCharsets.UTF_8)));
    this.prefix = (base.isEmpty() ? "" : base + "/") + hashPrefix + "/" + group.value() + "/";
  }

  /** A parsed key. */
  public sealed interface ParsedKey {
    /** The key of the root manifest. */
    record RootKey() implements ParsedKey {}

    /** The key of an entry or fence marker. */
    record SlotKey(long epoch, long slot) implements ParsedKey {}

    /** The key of a snapshot manifest or part. */
    record SnapshotKey(long slot, long epoch, long nonce) implements ParsedKey {
      /** Returns true if this key names the manifest or a part of the given snapshot. */
      public boolean belongsTo(@Nullable SnapshotLocation location) {
        return location != null
            && location.slot() == slot
            && location.epoch() == epoch
            && location.nonce() == nonce;
      }
    }
  }

  /** Returns the prefix of all the group's keys, which ends with a slash. */
  public String prefix() {
    return prefix;
  }

  /** Returns the key of the root manifest, the only mutable object in the protocol's state. */
  public String root() {
    return prefix + "root";
  }

  /**
   * Returns the key under which the final root manifest (tombstone) of a retired log is archived
   * when a new log is created at the same location.
   */
  public String retired(UUID log) {
    return prefix + "retired/" + log;
  }

  /**
   * Returns instructions for creating a new group at the location of a retired log, for use in
   * error messages.
   */
  public String reuseInstructions() {
    return "To create or restore a group here, stop all replicas of the old group and delete all"
        + " objects under "
        + prefix
        + ", except for those in backup/";
  }

  /** Returns the key prefix of all registrations. */
  public String nodes() {
    return prefix + NODES;
  }

  /** Returns the key of a replica's registration. */
  public String node(NodeId node) {
    return nodes() + node;
  }

  /** Returns the node that a registration key names, or null for any other key. */
  public @Nullable NodeId parseRegistrationKey(String key) {
    try {
      return key.startsWith(nodes()) ? NodeId.of(key.substring(nodes().length())) : null;
    } catch (IllegalArgumentException e) {
      // The key does not end in a valid node ID.
      return null;
    }
  }

  /** Returns the key of a slot's entry or fence marker. */
  public String slot(long epoch, long slot) {
    return epochPrefix(epoch) + hex(slot);
  }

  /** Returns the key prefix of all entries and fence markers. */
  public String log() {
    return prefix + LOG;
  }

  /** Returns the key prefix of an epoch's entries and fence markers. */
  public String epochPrefix(long epoch) {
    return log() + hex(epoch) + "/";
  }

  /** Returns the key prefix of all snapshots. */
  public String snapshots() {
    return prefix + SNAPSHOTS;
  }

  /** Returns the key prefix of a snapshot's manifest and parts. */
  public String snapshot(SnapshotLocation location) {
    return snapshots() + location.directoryName() + "/";
  }

  /** Returns the key of a snapshot's manifest. */
  public String manifest(SnapshotLocation location) {
    return snapshot(location) + MANIFEST;
  }

  /** Returns the key of a snapshot part. Parts are numbered from 0. */
  public String part(SnapshotLocation location, int part) {
    return part(location, part, '0');
  }

  /**
   * Returns the key of a snapshot part written by an older release, which formatted the part number
   * with the digits of the default locale.
   *
   * @param zeroDigit that locale's zero digit; see {@link #zeroDigitOf}
   */
  public String part(SnapshotLocation location, int part, char zeroDigit) {
    StringBuilder key = new StringBuilder(snapshot(location) + PART);
    String.format(Locale.ROOT, "%05d", part)
        .chars()
        .forEach(digit -> key.append((char) (digit - '0' + zeroDigit)));
    return key.toString();
  }

  /**
   * Returns the character for zero in the locale that was used to number a snapshot's parts.
   *
   * @param listed a listing that includes the snapshot, in any order
   */
  public char zeroDigitOf(SnapshotLocation location, List<ObjectResult.Item> listed) {
    String parts = snapshot(location) + PART;
    char last =
        listed.stream()
            .map(ObjectResult.Item::key)
            .filter(key -> key.startsWith(parts))
            .min(String::compareTo)
            .map(key -> key.charAt(key.length() - 1))
            .orElse('0');
    return Character.isDigit(last) ? (char) (last - Character.digit(last, 10)) : '0';
  }

  /**
   * Returns the key prefix of the temporary objects that {@code StoreProbe} writes to test the
   * store. These objects never hold log data.
   */
  public String probes() {
    return prefix + "probe/";
  }

  /** Returns the location of the backups that switches to disks leave, without a final slash. */
  public String backups() {
    return prefix + "backup";
  }

  /** Parses a root, slot or snapshot key of this group. Returns null for any other key. */
  public @Nullable ParsedKey parse(String key) {
    if (key.equals(root())) {
      return new ParsedKey.RootKey();
    }
    if (key.startsWith(log())) {
      return parseSlotKey(key.substring(log().length()));
    }
    if (key.startsWith(snapshots())) {
      return parseSnapshotKey(key.substring(snapshots().length()));
    }
    return null;
  }

  private static @Nullable ParsedKey parseSlotKey(String name) {
    if (name.length() != 2 * DIGITS + 1 || name.charAt(DIGITS) != '/') {
      return null;
    }
    long epoch = parseHex(name.substring(0, DIGITS));
    long slot = parseHex(name.substring(DIGITS + 1));
    return epoch < 0 || slot < 0 ? null : new ParsedKey.SlotKey(epoch, slot);
  }

  private static @Nullable ParsedKey parseSnapshotKey(String name) {
    int directoryLength = 3 * DIGITS + 2;
    if (name.length() <= directoryLength
        || name.charAt(DIGITS) != '-'
        || name.charAt(2 * DIGITS + 1) != '-') {
      return null;
    }
    String file = name.substring(directoryLength);
    long slot = parseHex(name.substring(0, DIGITS));
    long epoch = parseHex(name.substring(DIGITS + 1, 2 * DIGITS + 1));
    String nonce = name.substring(2 * DIGITS + 2, directoryLength);
    boolean known = file.equals("/" + MANIFEST) || file.startsWith("/" + PART);
    if (slot < 0 || epoch < 0 || !known || !isHex(nonce)) {
      return null;
    }
    return new ParsedKey.SnapshotKey(slot, epoch, Long.parseUnsignedLong(nonce, 16));
  }

  /** Parses 16 hexadecimal digits. Returns −1 if they are invalid or overflow a signed long. */
  private static long parseHex(String digits) {
    return isHex(digits) ? Math.max(-1, Long.parseUnsignedLong(digits, 16)) : -1;
  }

  private static boolean isHex(String digits) {
    return digits.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'));
  }

  private static String hex(long number) {
    return HexFormat.of().toHexDigits(number);
  }
}

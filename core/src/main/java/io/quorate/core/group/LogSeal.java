// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.api.NodeId;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.SnapshotRef;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The command that closes the current log during a backend switch and specifies the new backend.
 * Every later snapshot contains the most recent seal as a prefix of its encoded {@link
 * Configuration}.
 *
 * @param generation the number of backend switches in the group's history, including this one
 * @param id a random id for this switch. A new log in an object store uses it as its id
 * @param members the initial members of the new backend
 * @param predecessorLog the id of the old log if it is in an object store, otherwise null
 * @param slot the last slot of the old log, or 0 if the seal has not been applied yet
 * @param epochFloor the exclusive lower bound of the new backend's epochs, or 0 if the seal has not
 *     been applied yet
 * @param lineage the id of the group's latest forced recovery, or 0 if there was none. It prevents
 *     the members that the recovery removed from connecting after the switch
 * @param knownStarts for each member, the id of a startup that preceded this seal, if one is known.
 *     A member uses it to prove that its disk has not been replaced since
 * @param checked the members that reported their own startup id during the checks for this switch.
 *     The ids of the other members may belong to a disk that was replaced long before
 */
public record LogSeal(
    int generation,
    UUID id,
    BackendSpec successor,
    Configuration members,
    BackendSpec predecessor,
    @Nullable UUID predecessorLog,
    long slot,
    long epochFloor,
    long lineage,
    SortedMap<NodeId, Long> knownStarts,
    SortedSet<NodeId> checked) {

  /** The format number of an encoded configuration that starts with a seal. */
  private static final byte CONFIGURATION_FORMAT = 3;

  /** The number of epochs that VSR reserves for each set of voters. */
  private static final long EPOCH_RANGE = 1_000_000;

  /**
   * The maximum number of epoch ranges that the old backend can use for membership changes after
   * its log is sealed.
   */
  private static final int LATE_RANGES_MAX = 8;

  private static final int FORMAT = 1;
  private static final ByteReader.Errors<IllegalArgumentException> MALFORMED =
      ByteReader.Errors.of("the backend switch record", IllegalArgumentException::new);

  /** Creates a seal that has not been applied yet, so its slot and epoch floor are 0. */
  public LogSeal(
      int generation,
      UUID id,
      BackendSpec successor,
      Configuration members,
      BackendSpec predecessor,
      @Nullable UUID predecessorLog) {
    this(
        generation,
        id,
        successor,
        members,
        predecessor,
        predecessorLog,
        0,
        0,
        0,
        new TreeMap<>(),
        new TreeSet<>());
  }

  /** Returns a copy of this seal with the given startup ids. Those of non-members are dropped. */
  public LogSeal withKnownStarts(Map<NodeId, Long> starts) {
    return withStarts(starts, checked);
  }

  /** Returns a copy of this seal with the startup ids that the members reported in their checks. */
  public LogSeal withCheckedStarts(Map<NodeId, Long> starts) {
    return withStarts(starts, new TreeSet<>(starts.keySet()));
  }

  private LogSeal withStarts(Map<NodeId, Long> starts, SortedSet<NodeId> checkedMembers) {
    SortedMap<NodeId, Long> kept = new TreeMap<>(starts);
    kept.keySet().removeIf(node -> !members.has(node));
    return new LogSeal(
        generation,
        id,
        successor,
        members,
        predecessor,
        predecessorLog,
        slot,
        epochFloor,
        lineage,
        kept,
        checkedMembers);
  }

  /** Returns a copy of this seal with the given lineage. */
  public LogSeal withLineage(long current) {
    return new LogSeal(
        generation,
        id,
        successor,
        members,
        predecessor,
        predecessorLog,
        slot,
        epochFloor,
        current,
        knownStarts,
        checked);
  }

  /**
   * Returns a copy of this seal with its slot and epoch floor set. The floor leaves a whole epoch
   * range unused, because the old backend may hold further elections before all replicas have
   * stopped it.
   */
  public LogSeal appliedAt(long atSlot, long epoch) {
    long floor = (epoch / EPOCH_RANGE + 2) * EPOCH_RANGE;
    return new LogSeal(
        generation,
        id,
        successor,
        members.from(floor),
        predecessor,
        predecessorLog,
        atSlot,
        floor,
        lineage,
        knownStarts,
        checked);
  }

  /**
   * Returns true if the epoch is low enough to belong to the sealed log or an earlier one. A much
   * higher epoch comes from a restore or a forced recovery, which starts a separate history.
   */
  public boolean canFollowEpoch(long epoch) {
    return epoch < epochFloor + LATE_RANGES_MAX * EPOCH_RANGE;
  }

  /**
   * Returns the number of backend switches up to and including the given seal, or 0 if it is null.
   */
  public static int generationOf(@Nullable LogSeal seal) {
    return seal == null ? 0 : seal.generation;
  }

  /** Returns the most recent seal in a snapshot, or null if the backend was never switched. */
  public static @Nullable LogSeal of(SnapshotRef snapshot) {
    byte[] bytes = snapshot.configuration();
    if (bytes.length == 0 || bytes[0] != CONFIGURATION_FORMAT) {
      return null;
    }
    var in = new ByteReader<>(bytes, MALFORMED);
    in.skip(1);
    return decode(in.getBytes());
  }

  /** Adds this seal as a prefix to an encoded configuration. */
  public byte[] prependTo(byte[] configuration) {
    return new ByteWriter()
        .putByte(CONFIGURATION_FORMAT)
        .putBytes(encode())
        .putRaw(configuration)
        .toBytes();
  }

  /** Removes the seal from an encoded configuration, if it has one. */
  public static byte[] stripFrom(byte[] configuration) {
    if (configuration.length == 0 || configuration[0] != CONFIGURATION_FORMAT) {
      return configuration;
    }
    var in = new ByteReader<>(configuration, MALFORMED);
    in.skip(1);
    in.skip(in.getInt());
    return in.getRaw(in.remaining());
  }

  /** Encodes this seal. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter().putByte(FORMAT).putInt(generation).putUuid(id);
    successor.writeTo(out);
    members.writeTo(out);
    predecessor.writeTo(out);
    out.putFlag(predecessorLog != null);
    if (predecessorLog != null) {
      out.putUuid(predecessorLog);
    }
    out.putLong(slot).putLong(epochFloor).putLong(lineage);
    knownStarts.forEach((node, start) -> out.putBytes(node.value().getBytes(UTF_8)).putLong(start));
    if (!checked.isEmpty()) {
      out.putBytes(new byte[0]); // An empty name ends the startup ids.
      checked.forEach(node -> out.putBytes(node.value().getBytes(UTF_8)));
    }
    return out.toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  public static LogSeal decode(byte[] bytes) {
    var in = new ByteReader<>(bytes, MALFORMED);
    int format = in.getByte();
    if (format != FORMAT) {
      throw new IllegalArgumentException(
          "the backend switch record has format "
              + format
              + ", but this release reads format "
              + FORMAT);
    }
    return new LogSeal(
        in.getInt(),
        in.getUuid(),
        BackendSpec.readFrom(in),
        Configuration.readFrom(in),
        BackendSpec.readFrom(in),
        in.getFlag() ? in.getUuid() : null,
        in.getLong(),
        in.getLong(),
        in.remaining() == 0 ? 0 : in.getLong(), // Older seals end after the epoch floor.
        readStarts(in),
        readChecked(in));
  }

  private static SortedMap<NodeId, Long> readStarts(ByteReader<IllegalArgumentException> in) {
    SortedMap<NodeId, Long> starts = new TreeMap<>();
    while (in.remaining() > 0) {
      String name = new String(in.getBytes(), UTF_8);
      if (name.isEmpty()) {
        break;
      }
      starts.put(NodeId.of(name), in.getLong());
    }
    return starts;
  }

  private static SortedSet<NodeId> readChecked(ByteReader<IllegalArgumentException> in) {
    SortedSet<NodeId> checked = new TreeSet<>();
    while (in.remaining() > 0) {
      checked.add(NodeId.of(new String(in.getBytes(), UTF_8)));
    }
    return checked;
  }
}

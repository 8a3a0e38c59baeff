// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.api.NodeId;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.SnapshotRef;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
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
 * @param directories if the old log is in an object store, the id of each member's data directory,
 *     or 0 if the switch skipped that member. Otherwise it is empty, as in every seal of format 1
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
    SortedMap<NodeId, Long> directories) {

  /** The format number of an encoded configuration that starts with a seal. */
  private static final byte CONFIGURATION_FORMAT = 3;

  /** The number of epochs that VSR reserves for each set of voters. */
  private static final long EPOCH_RANGE = 1_000_000;

  private static final int FORMAT = 2;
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
    this(generation, id, successor, members, predecessor, predecessorLog, 0, 0, new TreeMap<>());
  }

  /**
   * Returns a copy with the directories that the members reported in their checks, if it needs
   * them.
   */
  public LogSeal withDirectories(Map<NodeId, Long> checked) {
    SortedMap<NodeId, Long> all = new TreeMap<>();
    if (predecessorLog != null) {
      members
          .members()
          .forEach(member -> all.put(member.node(), checked.getOrDefault(member.node(), 0L)));
    }
    return new LogSeal(
        generation, id, successor, members, predecessor, predecessorLog, slot, epochFloor, all);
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
        directories);
  }

  /**
   * Returns the number of backend switches up to and including the given seal, or 0 if it is null.
   */
  public static int generationOf(@Nullable LogSeal seal) {
    return seal == null ? 0 : seal.generation;
  }

  /** Returns the most recent seal in a snapshot, or null if the backend was never switched. */
  public static @Nullable LogSeal of(@Nullable SnapshotRef snapshot) {
    byte[] bytes = snapshot == null ? new byte[0] : snapshot.configuration();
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
    out.putLong(slot).putLong(epochFloor);
    directories.forEach((node, directory) -> out.putText(node.value()).putLong(directory));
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
    if (format < 1 || format > FORMAT) {
      throw new IllegalArgumentException(
          "the backend switch record has format "
              + format
              + ", but this release reads up to format "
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
        // The rest of format 1 describes starts of the members, which nothing uses any more.
        format == 1 ? new TreeMap<>() : readDirectories(in));
  }

  private static SortedMap<NodeId, Long> readDirectories(ByteReader<IllegalArgumentException> in) {
    SortedMap<NodeId, Long> directories = new TreeMap<>();
    while (in.remaining() > 0) {
      directories.put(NodeId.of(in.getText()), in.getLong());
    }
    return directories;
  }
}

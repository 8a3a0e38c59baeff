// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Conversion and validation of message fields, shared by the codecs of all protocols. */
public final class WireValues {
  private static final int SHA256_BYTES = 32;

  private WireValues() {}

  /** Returns the frames of the entries as attachments, without copying their bytes. */
  public static List<byte[]> frames(List<Entry> entries) {
    if (entries.isEmpty()) {
      return new ArrayList<>();
    }
    List<byte[]> frames = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      frames.add(entry.frame());
    }
    return frames;
  }

  /** Validates a received snapshot reference and the position of a chunk, and returns the chunk. */
  public static byte[] chunk(SnapshotRef snapshot, long offset, List<byte[]> attachments)
      throws MalformedMessage {
    if (attachments.size() != 1 || snapshot.sha256().length != SHA256_BYTES) {
      throw new MalformedMessage(
          "a snapshot chunk must have exactly one attachment and a SHA-256 checksum");
    }
    notNegative(snapshot.slot(), "slot");
    notNegative(snapshot.epoch(), "epoch");
    notNegative(snapshot.lastIndex(), "index");
    byte[] chunk = attachments.getFirst();
    if (notNegative(offset, "offset") > notNegative(snapshot.sizeBytes(), "size") - chunk.length) {
      throw new MalformedMessage(
          "chunk at offset " + offset + " extends beyond the end of the snapshot");
    }
    return chunk;
  }

  /** Encodes a snapshot reference as a field of a message. */
  public static byte[] encodeSnapshot(SnapshotRef snapshot) {
    return snapshot.writeTo(new ByteWriter()).toBytes();
  }

  /** Decodes the result of {@link #encodeSnapshot}. */
  public static SnapshotRef decodeSnapshot(byte[] bytes) throws MalformedMessage {
    try {
      return SnapshotRef.readFrom(ByteReader.of(bytes, "the snapshot reference"));
    } catch (IllegalArgumentException e) {
      throw new MalformedMessage("cannot decode the snapshot reference", e);
    }
  }

  /**
   * Decodes entries and verifies their bodies.
   *
   * @param epochMax the latest epoch in which an entry may have been created
   * @param follows returns true if its second argument may come after its first
   */
  public static List<Entry> entries(
      List<byte[]> frames, long epochMax, BiPredicate<Entry, Entry> follows)
      throws MalformedMessage {
    List<Entry> entries = new ArrayList<>(frames.size());
    for (byte[] frame : frames) {
      Entry entry = entry(frame);
      if (!entries.isEmpty() && !follows.test(entries.getLast(), entry)) {
        throw new MalformedMessage(entry + " does not follow " + entries.getLast());
      }
      if (entry.epoch() > epochMax) {
        throw new MalformedMessage(entry + " is from a later epoch than " + epochMax);
      }
      entries.add(entry);
    }
    return entries;
  }

  /** Decodes an entry and verifies its body. */
  public static Entry entry(byte[] frame) throws MalformedMessage {
    try {
      Entry entry = Entry.decode(frame);
      entry.verifyBody();
      return entry;
    } catch (CorruptEntry e) {
      throw new MalformedMessage("the message contains a damaged log entry", e);
    }
  }

  /**
   * Returns the value after checking that it is not negative.
   *
   * @param what the name of the value in the error message
   */
  public static long notNegative(long value, String what) throws MalformedMessage {
    if (value < 0) {
      throw new MalformedMessage(what + " is negative: " + value);
    }
    return value;
  }
}

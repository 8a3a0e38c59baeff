// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import java.util.ArrayList;
import java.util.List;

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

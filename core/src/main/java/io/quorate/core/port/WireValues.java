// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.port.MessageCodec.MalformedMessage;

/** Validation of received values, shared by the codecs of all protocols. */
public final class WireValues {
  private WireValues() {}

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

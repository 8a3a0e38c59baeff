// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import io.quorate.core.session.OpenSessionCommand;
import java.util.Arrays;

/**
 * The data that a later process needs to resubmit a command without applying it twice. The
 * application stores it.
 *
 * <pre>
 * offset  bytes
 *      0      4  "qtk" and format version (1)
 *      4      4  CRC-32C of all that follows
 *      8     32  how the session was opened, see {@link OpenSessionCommand}
 *     40      8  session
 *     48      8  sequence number of the command
 *     56      8  lowest number that was not answered
 *     64         command
 * </pre>
 */
record RetryTicket(
    OpenSessionCommand openCommand,
    long session,
    long sequence,
    long acknowledgedBelow,
    byte[] command) {
  // The characters "qtk" and format version 1, in little-endian order.
  private static final int MAGIC = 0x016b7471;
  private static final int COMMAND_AT = 64;

  byte[] encode() {
    byte[] ticket = new byte[COMMAND_AT + command.length];
    Bytes.putInt(ticket, 0, MAGIC);
    System.arraycopy(openCommand.encode(), 0, ticket, 8, OpenSessionCommand.BYTES);
    Bytes.putLong(ticket, 40, session);
    Bytes.putLong(ticket, 48, sequence);
    Bytes.putLong(ticket, 56, acknowledgedBelow);
    System.arraycopy(command, 0, ticket, COMMAND_AT, command.length);
    Bytes.putInt(ticket, 4, checksum(ticket));
    return ticket;
  }

  /** Decodes a ticket, or throws {@link IllegalArgumentException} if it is malformed. */
  static RetryTicket decode(byte[] ticket) {
    if (ticket.length < COMMAND_AT || Bytes.getInt(ticket, 0) != MAGIC) {
      throw new IllegalArgumentException("invalid retry ticket (" + ticket.length + " bytes)");
    }
    if (Bytes.getInt(ticket, 4) != checksum(ticket)) {
      throw new IllegalArgumentException("the retry ticket is damaged: checksum mismatch");
    }
    return new RetryTicket(
        OpenSessionCommand.decode(Arrays.copyOfRange(ticket, 8, 40)),
        Bytes.getLong(ticket, 40),
        Bytes.getLong(ticket, 48),
        Bytes.getLong(ticket, 56),
        Arrays.copyOfRange(ticket, COMMAND_AT, ticket.length));
  }

  private static int checksum(byte[] ticket) {
    return Checksums.crc32c(ticket, 8, ticket.length - 8);
  }
}

// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;

/**
 * Resubmits the command that is stored in a retry ticket. In an ordered session, the command waits
 * for the session's earlier commands, which may be resubmitted concurrently. Earlier commands that
 * never arrive are eventually skipped.
 */
final class CommandResubmission implements RetryingCall.Request {
  /**
   * The number of {@code OUT_OF_ORDER} errors after which the client stops waiting for the
   * session's earlier commands and skips them. With backoff, reaching this limit takes a few
   * seconds.
   */
  static final int REFUSALS_MAX = 32;

  private final RetryTicket ticket;
  private final GroupIdentity openedIn;
  private volatile int refusals;

  CommandResubmission(RetryTicket ticket, GroupIdentity openedIn) {
    this.openedIn = openedIn;
    this.ticket = ticket;
  }

  @Override
  public void send(Gateway gateway, ReplySink sink, long tag) {
    byte[] command = ticket.command();
    gateway.submit(
        openedIn,
        CommandKind.SESSION,
        ticket.session(),
        ticket.sequence(),
        refusals < REFUSALS_MAX ? ticket.acknowledgedBelow() : ticket.sequence(),
        command,
        0,
        command.length,
        new RefusalCountingSink(sink),
        tag);
  }

  private final class RefusalCountingSink implements ReplySink {
    private final ReplySink caller;

    RefusalCountingSink(ReplySink caller) {
      this.caller = caller;
    }

    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      caller.done(tag, index, epoch, result);
    }

    @Override
    // The increment need not be atomic: attempts run one at a time, and a lost update is harmless.
    @SuppressWarnings("NonAtomicVolatileUpdate")
    public void refused(long tag, Refusal refusal) {
      if (refusal.code() == RefusalCode.OUT_OF_ORDER) {
        refusals++;
      }
      caller.refused(tag, refusal);
    }

    @Override
    public void flush() {
      caller.flush();
    }
  }
}

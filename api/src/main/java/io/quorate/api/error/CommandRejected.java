// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

import java.util.Arrays;
import java.util.Optional;

/**
 * The state machine deliberately rejected a command or query. The state machine throws this
 * exception, and the caller's future fails with a copy of it:
 *
 * <pre>{@code
 * throw new CommandRejected(Reason.SOLD_OUT, "no seats left for " + show);
 *
 * if (failure instanceof CommandRejected rejected && rejected.is(Reason.SOLD_OUT)) { … }
 * }</pre>
 *
 * <p>Quorate discards the command's timers, effects, events and {@code RocksState} writes. It
 * cannot undo changes to your own objects, so throw before you change them. The command is in the
 * log, so the outcome is {@link Outcome#APPLIED}. Replicas must agree on whether a command is
 * rejected, but they compare neither the reason nor the message. The caller receives the first 256
 * characters of the message.
 */
public final class CommandRejected extends CommandFailed {
  private static final long serialVersionUID = 1L;
  private static final int REASON_CHARS_MAX = 128;

  private final String reason;

  /** Creates a rejection whose reason is the name of an enum constant. */
  public CommandRejected(Enum<?> reason, String message) {
    this(reason.name(), message);
  }

  /**
   * Creates a rejection with a named reason.
   *
   * @throws IllegalArgumentException if the reason is empty, has more than 128 characters or
   *     contains a colon
   */
  public CommandRejected(String reason, String message) {
    super(message);
    if (reason.isEmpty() || reason.length() > REASON_CHARS_MAX || reason.contains(":")) {
      throw new IllegalArgumentException(
          "a reason must have 1 to "
              + REASON_CHARS_MAX
              + " characters and no colon, was \""
              + reason
              + "\". Put details into the message");
    }
    this.reason = reason;
  }

  /** Returns the name of the reason. */
  public String reason() {
    return reason;
  }

  /**
   * Returns the reason as an enum constant. The result is empty if the enum has no constant of that
   * name, which can happen if the state machine is newer than the caller.
   */
  public <E extends Enum<E>> Optional<E> reason(Class<E> type) {
    return Arrays.stream(type.getEnumConstants()).filter(this::is).findFirst();
  }

  /** Returns true if the reason has the name of the given constant. */
  public boolean is(Enum<?> expected) {
    return reason.equals(expected.name());
  }

  /** Returns the reason and the message, so that logs and stack traces show both. */
  @Override
  public String getLocalizedMessage() {
    return reason + ": " + getMessage();
  }
}

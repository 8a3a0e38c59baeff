// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.queue;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** A command that changes the queue. The type names are part of the log format. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "do")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Command.Send.class, name = "send"),
  @JsonSubTypes.Type(value = Command.Receive.class, name = "receive"),
  @JsonSubTypes.Type(value = Command.Delete.class, name = "delete"),
  @JsonSubTypes.Type(value = Command.ChangeVisibility.class, name = "change-visibility"),
  @JsonSubTypes.Type(value = Command.Reappear.class, name = "reappear"),
  @JsonSubTypes.Type(value = Command.Forget.class, name = "forget")
})
sealed interface Command {
  /** Sends a message. The result is its ID, or the original's ID if it is a duplicate. */
  record Send(String group, String deduplicationId, String body) implements Command {}

  /** Receives up to {@code most} messages and hides them for the visibility timeout. */
  record Receive(int most, long visibilityMillis) implements Command {}

  /** Deletes a message. The result is true if the receipt was still valid. */
  record Delete(Message.Receipt receipt) implements Command {}

  /**
   * Restarts the visibility timeout; 0 releases the message. The result is true if the receipt was
   * still valid.
   */
  record ChangeVisibility(Message.Receipt receipt, long visibilityMillis) implements Command {}

  /** Submitted by a timer when a visibility timeout expires. */
  record Reappear(Message.Receipt receipt) implements Command {}

  /** Submitted by a timer when a deduplication interval ends. */
  record Forget(String deduplicationId) implements Command {}
}

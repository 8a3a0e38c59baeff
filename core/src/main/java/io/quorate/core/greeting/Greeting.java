// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.greeting;

import io.quorate.core.group.Announcement;
import io.quorate.core.group.GroupIdentity;
import org.jspecify.annotations.Nullable;

/**
 * What two replicas tell each other before anything else.
 *
 * @param starts of the sender; none: it is of a release that does not tell
 * @param recovering whether the sender takes no part until the others have brought it up to date
 * @param lastSlot end of the sender's log when it started; {@link Long#MAX_VALUE}: it knows that
 *     some of it may be missing, and takes care of that itself
 * @param receiver what the sender remembers of the receiver; null: it never met it
 * @param admission whether the sender takes the receiver for a member
 * @param identity the sender's group id
 * @param stateMachine the sender's state machine
 */
public record Greeting(
    Starts starts,
    boolean recovering,
    long lastSlot,
    @Nullable Met receiver,
    Admission admission,
    GroupIdentity identity,
    Announcement stateMachine) {
  /** Of a sender that remembers nothing, not even itself. */
  public static final Greeting NOTHING = new Greeting(Starts.NONE, false, 0, null);

  /** Creates a greeting that does not describe the state machine. */
  public Greeting(
      Starts starts,
      boolean recovering,
      long lastSlot,
      @Nullable Met receiver,
      Admission admission,
      GroupIdentity identity) {
    this(starts, recovering, lastSlot, receiver, admission, identity, Announcement.NONE);
  }

  /** Creates the greeting of a sender that does not know its group id. */
  public Greeting(
      Starts starts,
      boolean recovering,
      long lastSlot,
      @Nullable Met receiver,
      Admission admission) {
    this(starts, recovering, lastSlot, receiver, admission, GroupIdentity.UNKNOWN);
  }

  /** Of a sender that does not tell who is a member. */
  public Greeting(Starts starts, boolean recovering, long lastSlot, @Nullable Met receiver) {
    this(starts, recovering, lastSlot, receiver, Admission.UNTOLD);
  }

  /** Returns this greeting with a description of the state machine. */
  public Greeting with(Announcement announcement) {
    return new Greeting(starts, recovering, lastSlot, receiver, admission, identity, announcement);
  }
}

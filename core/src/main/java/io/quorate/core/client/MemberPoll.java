// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks one replica for its committed members. This is cheap enough to repeat while all is well,
 * because it is an ordinary call on the open connection. Thread-safe.
 */
final class MemberPoll implements Gateway.ReplySink {
  private static final byte[] EMPTY = {};

  private final Runnable onChange;
  private volatile byte[] view = EMPTY;
  private volatile boolean unread;
  private volatile boolean unanswered;
  private volatile @Nullable String rollback;

  MemberPoll(Runnable onChange) {
    this.onChange = onChange;
  }

  void send(Gateway replica) {
    unanswered = true;
    replica.ask(Gateway.Subject.MEMBERS, EMPTY, this, 0);
    replica.flush();
  }

  /** Returns true if the last request has failed or is still pending. */
  boolean isUnanswered() {
    return unanswered;
  }

  /** Forgets that the last request has failed. */
  void reset() {
    unanswered = false;
  }

  /** Returns the replica's proof that the group was rolled back, or null. */
  @Nullable String rollback() {
    return rollback;
  }

  /** Returns the members in a new response, with an empty address if the replica reports none. */
  Map<NodeId, String> takeAddresses() {
    if (!unread) {
      return Map.of();
    }
    unread = false;
    List<Member> members;
    try {
      members = GroupView.decode(view).configuration().members();
    } catch (RuntimeException e) {
      return Map.of(); // One replica's malformed response must not stop the client.
    }
    Map<NodeId, String> addresses = new TreeMap<>();
    members.forEach(member -> addresses.put(member.node(), member.address()));
    return Collections.unmodifiableMap(addresses);
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    boolean changed = !Arrays.equals(view, result);
    view = result;
    unread = true;
    unanswered = false;
    if (changed) {
      onChange.run();
    }
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    // A replica without membership information has answered too. One that rejects the client's
    // token may belong to another deployment, which has taken over the address.
    unanswered = refusal.code() != RefusalCode.UNSUPPORTED;
    if (refusal.code() == RefusalCode.ROLLED_BACK) {
      rollback = refusal.text();
      onChange.run();
    }
  }
}

// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The immutable membership of a group at one log position. It implements all majority calculations.
 * While the voters change, a quorum needs both the old and the new majority (joint consensus, Raft
 * dissertation §4.3). Rule: Require both majorities during joint consensus.
 *
 * <pre>
 * format 1, for voters and nothing else:
 *   1 byte format, 4 bytes number of voters, then each as 1 byte length and UTF-8
 * format 2:
 *   1 byte format, 8 bytes first epoch, 4 bytes number of members, then of each 1 byte part,
 *   and name, address and replaced voter, each as 2 bytes length and UTF-8
 * format 3, in snapshots taken after a backend switch:
 *   1 byte format, 4 bytes length and the {@link LogSeal}, then a configuration in format 1 or 2
 * </pre>
 */
public final class Configuration {
  /** The empty configuration of a replica that has yet to join a group. */
  public static final Configuration UNKNOWN = new Configuration(List.of(), 0);

  private static final byte VOTERS = 1;
  private static final byte MEMBERS = 2;

  static final ByteReader.Errors<IndexOutOfBoundsException> MALFORMED =
      ByteReader.Errors.of("a configuration", IndexOutOfBoundsException::new);

  private final List<Member> members;
  private final long firstEpoch;
  private final List<NodeId> next;
  private final List<NodeId> last;
  private final List<NodeId> voters;

  /**
   * Creates a configuration.
   *
   * @param members the members, sorted by id
   * @param firstEpoch the epoch in which it takes effect, for protocols that start a new epoch with
   *     each configuration; otherwise 0
   */
  public Configuration(List<Member> members, long firstEpoch) {
    this.members = List.copyOf(members);
    this.firstEpoch = firstEpoch;
    for (int i = 1; i < members.size(); i++) {
      Check.that(
          members.get(i - 1).node().compareTo(members.get(i).node()) < 0,
          "members %s and %s are not in ascending order",
          members.get(i - 1).node(),
          members.get(i).node());
    }
    this.next = nodes(part -> part.votesNext());
    this.last = nodes(part -> part.votedLast());
    this.voters = next.equals(last) ? next : nodes(Part::votes);
    Check.that(
        members.isEmpty() || !next.isEmpty(), "a configuration must have at least one voter");
  }

  private List<NodeId> nodes(Predicate<Part> parts) {
    return members.stream().filter(m -> parts.test(m.part())).map(Member::node).toList();
  }

  /** Returns a configuration of these voters, which equals {@link #UNKNOWN} if there are none. */
  public static Configuration ofVoters(List<NodeId> nodes) {
    List<NodeId> sorted = new ArrayList<>(nodes);
    sorted.sort(null);
    return new Configuration(
        sorted.stream().map(node -> new Member(node, Part.VOTER, "")).toList(), 0);
  }

  /** Returns all members, including non-voters, sorted by id. */
  public List<Member> members() {
    return members;
  }

  /** Returns the member with this id, or null if there is none. */
  public @Nullable Member member(NodeId node) {
    for (Member member : members) {
      if (member.node().equals(node)) {
        return member;
      }
    }
    return null;
  }

  /** Returns true if the node is a member. */
  public boolean has(NodeId node) {
    return member(node) != null;
  }

  /** Returns the voters, sorted by id. A joint configuration includes both old and new voters. */
  public List<NodeId> voters() {
    return voters;
  }

  /** Returns the voters after the change in progress. Every quorum has a majority of them. */
  public List<NodeId> nextVoters() {
    return next;
  }

  /** Returns true if the node votes and may become leader. */
  public boolean isVoter(NodeId node) {
    return voters.contains(node);
  }

  /** Returns true if the node is a voter and remains one after the change in progress. */
  public boolean staysVoter(NodeId node) {
    Member member = member(node);
    return member != null && (member.part() == Part.VOTER || member.part() == Part.ENTERING);
  }

  /** Returns true if a quorum needs both the old and the new majority. */
  public boolean isJoint() {
    return !next.equals(last);
  }

  /**
   * Returns the epoch in which this configuration takes effect, or 0 if it takes effect at its
   * slot.
   */
  public long firstEpoch() {
    return firstEpoch;
  }

  /** Returns true if the voters that satisfy {@code condition} form a quorum. */
  public boolean quorumHolds(Predicate<NodeId> condition) {
    return majorityHolds(next, condition) && (!isJoint() || majorityHolds(last, condition));
  }

  private static boolean majorityHolds(List<NodeId> voterSet, Predicate<NodeId> condition) {
    int count = 0;
    for (int i = 0; i < voterSet.size(); i++) {
      if (condition.test(voterSet.get(i))) {
        count++;
      }
    }
    return count > voterSet.size() / 2;
  }

  /**
   * Returns the highest value that a commit quorum of voters has reached or exceeded, such as the
   * highest slot that a quorum has stored.
   */
  public long quorumReached(ToLongFunction<NodeId> valueOf) {
    long reached = majorityReached(next, valueOf);
    return isJoint() ? Math.min(reached, majorityReached(last, valueOf)) : reached;
  }

  private static long majorityReached(List<NodeId> voterSet, ToLongFunction<NodeId> valueOf) {
    int n = voterSet.size();
    long[] ascending = new long[n];
    for (int i = 0; i < n; i++) {
      long value = valueOf.applyAsLong(voterSet.get(i));
      int at = i;
      while (at > 0 && ascending[at - 1] > value) {
        ascending[at] = ascending[at - 1];
        at--;
      }
      ascending[at] = value;
    }
    return ascending[(n - 1) / 2];
  }

  /** Returns a copy with the member added or replaced. */
  Configuration with(Member member) {
    List<Member> changed = new ArrayList<>(members);
    changed.removeIf(known -> known.node().equals(member.node()));
    changed.add(member);
    changed.sort((a, b) -> a.node().compareTo(b.node()));
    return new Configuration(changed, firstEpoch);
  }

  /** Returns a copy with each member transformed. Members that map to null are removed. */
  Configuration map(Function<Member, @Nullable Member> change) {
    List<Member> changed = new ArrayList<>();
    for (Member member : members) {
      Member next = change.apply(member);
      if (next != null) {
        changed.add(next);
      }
    }
    return new Configuration(changed, firstEpoch);
  }

  /** Returns a copy of this configuration that takes effect in the given epoch. */
  public Configuration from(long epoch) {
    return new Configuration(members, epoch);
  }

  /** Encodes this configuration. Equal configurations have equal encodings. */
  public byte[] encode() {
    boolean plain =
        firstEpoch == 0
            && members.stream().allMatch(m -> m.part() == Part.VOTER && m.address().isEmpty());
    ByteWriter out = new ByteWriter();
    out.putByte(plain ? VOTERS : MEMBERS);
    if (!plain) {
      out.putLong(firstEpoch);
    }
    out.putInt(members.size());
    for (Member member : members) {
      if (plain) {
        out.putName(member.node().value());
      } else {
        NodeId gone = member.inPlaceOf();
        out.putByte(member.part().ordinal())
            .putShortText(member.node().value())
            .putShortText(member.address())
            .putShortText(gone == null ? "" : gone.value());
      }
    }
    return out.toBytes();
  }

  /**
   * Decodes the result of {@link #encode}. The enclosing entry or snapshot must already be
   * verified.
   */
  public static Configuration decode(byte[] encoded) {
    byte[] bytes = LogSeal.stripFrom(encoded);
    Check.that(
        bytes.length >= 5 && (bytes[0] == VOTERS || bytes[0] == MEMBERS),
        "the encoded configuration is truncated or has an unknown format");
    var in = new ByteReader<>(bytes, MALFORMED);
    boolean plain = in.getByte() == VOTERS;
    long firstEpoch = plain ? 0 : in.getLong();
    int count = in.getInt();
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      if (plain) {
        members.add(new Member(NodeId.of(in.getName()), Part.VOTER, ""));
      } else {
        Part part = Part.values()[in.getByte()];
        NodeId node = NodeId.of(in.getShortText());
        String address = in.getShortText();
        String gone = in.getShortText();
        members.add(new Member(node, part, address, gone.isEmpty() ? null : NodeId.of(gone)));
      }
    }
    int end = bytes.length - in.remaining();
    Check.that(
        end == bytes.length,
        "the encoded configuration has %s bytes, expected %s",
        bytes.length,
        end);
    return new Configuration(members, firstEpoch);
  }

  /** Appends this configuration and its length to {@code out}. */
  public void writeTo(ByteWriter out) {
    out.putBytes(encode());
  }

  /**
   * Reads a configuration written by {@link #writeTo} from unverified input.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  public static Configuration readFrom(ByteReader<IllegalArgumentException> in) {
    try {
      return decode(in.getBytes());
    } catch (InvariantViolation | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("invalid member list: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Configuration configuration
        && firstEpoch == configuration.firstEpoch
        && members.equals(configuration.members);
  }

  @Override
  public int hashCode() {
    return members.hashCode() * 31 + Long.hashCode(firstEpoch);
  }

  /** Returns a description such as {@code n1, n2, n3 (leaving), n4 (joining)}. */
  @Override
  public String toString() {
    List<String> names = new ArrayList<>();
    for (Member member : members) {
      names.add(
          member.part() == Part.VOTER
              ? member.node().value()
              : member.node() + " (" + member.part().word() + ")");
    }
    return names.isEmpty() ? "no members" : String.join(", ", names);
  }
}

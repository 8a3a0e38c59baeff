// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Remembers the addresses that a group has left as a whole. A moved group cannot be distinguished
 * from a copy, whose original still runs at those addresses under the same group id. The replica
 * therefore neither dials them nor reports them to clients, although its log contains them.
 *
 * @param listed the addresses in the configuration file at the last start
 * @param former the latest addresses that single members have left, oldest first. A client with an
 *     outdated file recognizes its group by them
 */
record AddressBook(List<Address> listed, Retired retired, List<Address> former) {
  static final AddressBook EMPTY = new AddressBook(List.of(), Retired.NONE, List.of());
  private static final int FORMER_MAX = 64;

  /** The address of one member. */
  record Address(NodeId node, String value) {
    static List<Address> of(Map<NodeId, String> addresses) {
      return addresses.entrySet().stream()
          .map(each -> new Address(each.getKey(), each.getValue()))
          .toList();
    }

    static List<Address> of(Configuration members) {
      return members.members().stream()
          .filter(member -> !member.address().isEmpty())
          .map(member -> new Address(member.node(), member.address()))
          .toList();
    }

    static Address parse(String text) {
      int separator = text.indexOf('=');
      if (separator < 0) {
        throw new IllegalArgumentException("an address has no member name");
      }
      return new Address(NodeId.of(text.substring(0, separator)), text.substring(separator + 1));
    }

    @Override
    public String toString() {
      return node + "=" + value.replaceAll("\\s", ""); // The members file stores it as one word.
    }
  }

  /**
   * The old addresses. Handshakes pass them on, because a new or lagging replica finds them in the
   * log later.
   *
   * @param sinceSlot a slot from which on all entries were written after the move
   */
  record Retired(List<Address> addresses, long sinceSlot) {
    static final Retired NONE = new Retired(List.of(), 0);
  }

  /**
   * The addresses with which a replica starts.
   *
   * @param joins whether its own address comes from {@code --join}, which moves only one member
   */
  record Listing(NodeId self, List<Address> addresses, boolean joins) {}

  /**
   * Returns true if an edit of the file has left no member at its current address.
   *
   * @param current the addresses in the latest configurations, and those that peers have announced
   */
  boolean isMove(Listing file, List<Address> current) {
    boolean keepsAny =
        file.addresses.stream()
            .anyMatch(each ->
                (current.contains(each) && !isRetired(each))
                    || (listed.contains(each)
                        && (each.node.equals(file.self) || !hasAddressOf(each.node, current))));
    // If the other entries are unchanged, a new address for the replica itself moves only that.
    boolean ownCounts = !file.joins && file.addresses.stream().noneMatch(listed::contains);
    boolean replacesAny =
        file.addresses.stream()
            .filter(each -> !listed.contains(each) && (ownCounts || !each.node.equals(file.self)))
            .anyMatch(each -> hasAddressOf(each.node, listed) || hasAddressOf(each.node, current));
    // Earlier releases did not record the file. One that omits the replica is probably only old.
    boolean mayBeEdited = !listed.isEmpty() || hasAddressOf(file.self, file.addresses);
    return !keepsAny && replacesAny && mayBeEdited;
  }

  private static boolean hasAddressOf(NodeId node, List<Address> addresses) {
    return addresses.stream().anyMatch(each -> each.node.equals(node));
  }

  /** Returns this book with the file of the current start. */
  AddressBook list(Listing file) {
    return new AddressBook(file.addresses, retired, former)
        .reinstate(file.addresses)
        .leave(listed, file.addresses);
  }

  /** Remembers the addresses that are no longer in use. */
  AddressBook leave(List<Address> before, List<Address> after) {
    List<Address> all =
        Stream.concat(former.stream(), before.stream().filter(each -> !after.contains(each)))
            .distinct()
            .toList();
    return new AddressBook(
        listed, retired, all.subList(Math.max(0, all.size() - FORMER_MAX), all.size()));
  }

  /** Adds the retired addresses of a peer, except those that are in use. */
  AddressBook adopt(Retired theirs, List<Address> announced) {
    return retire(
        theirs.addresses.stream()
            .filter(each -> !listed.contains(each) && !announced.contains(each)),
        theirs.sinceSlot);
  }

  /** Reinstates an address that an operator has assigned again since the move. */
  AddressBook afterChange(long slot, Configuration before, Configuration after) {
    List<Address> old = Address.of(before);
    return slot < retired.sinceSlot
        ? this
        : reinstate(Address.of(after).stream().filter(each -> !old.contains(each)).toList());
  }

  AddressBook reinstate(List<Address> inUse) {
    List<Address> rest = retired.addresses.stream().filter(each -> !inUse.contains(each)).toList();
    return new AddressBook(listed, new Retired(rest, retired.sinceSlot), former);
  }

  AddressBook retire(Stream<Address> more, long sinceSlot) {
    List<Address> all = Stream.concat(retired.addresses.stream(), more).distinct().toList();
    return new AddressBook(
        listed, new Retired(all, Math.max(sinceSlot, retired.sinceSlot)), former);
  }

  /** Replaces a retired address with the listed one, or with none. */
  Member resolve(Member member) {
    Member hidden = hide(member);
    return hidden.equals(member)
        ? member
        : listed.stream()
            .filter(each -> each.node.equals(member.node()))
            .findAny()
            .map(each -> member.at(each.value))
            .orElse(hidden);
  }

  /** Removes a retired address. */
  Member hide(Member member) {
    return isRetired(new Address(member.node(), member.address())) ? member.at("") : member;
  }

  private boolean isRetired(Address address) {
    return retired.addresses.contains(address);
  }
}

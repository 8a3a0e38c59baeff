// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.Addresses;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The addresses that a directory has used.
 *
 * @param listed the addresses in the configuration file at the last start
 * @param retired the addresses that the group has left as a whole, but that its log still has. The
 *     replica neither dials them nor reports them to clients
 * @param former the latest addresses that single members have left, oldest first. A client with an
 *     outdated file recognizes its group by them
 */
record AddressBook(List<Address> listed, List<Address> retired, List<Address> former) {
  static final AddressBook EMPTY = new AddressBook(List.of(), List.of(), List.of());

  private static final int FORMER_MAX = 64;

  /** The address of one member. */
  record Address(NodeId node, String value) {
    Address {
      value = Addresses.normalize(value);
    }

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
   * Returns true if an edit of the file has left no member at its recorded address.
   *
   * @param joins whether the replica's own address comes from {@code --join}, which moves only it
   * @param known the addresses in the membership, and those that peers have announced
   */
  boolean isMove(NodeId self, boolean joins, List<Address> file, List<Address> known) {
    return new AddressBook(
            withoutFinalDots(listed), withoutFinalDots(retired), withoutFinalDots(former))
        .keepsNoAddress(self, joins, withoutFinalDots(file), withoutFinalDots(known));
  }

  private static List<Address> withoutFinalDots(List<Address> addresses) {
    return addresses.stream()
        .map(each -> new Address(each.node, Addresses.withoutFinalDot(each.value)))
        .toList();
  }

  private boolean keepsNoAddress(
      NodeId self, boolean joins, List<Address> file, List<Address> known) {
    boolean keepsAny =
        file.stream()
            .anyMatch(each ->
                (known.contains(each) && !retired.contains(each))
                    || (listed.contains(each)
                        && (each.node.equals(self) || !hasAddressOf(each.node, known))));
    // If the other entries are unchanged, a new address for the replica itself moves only that.
    boolean ownCounts = !joins && file.stream().noneMatch(listed::contains);
    // An address that another member has left shows only that the file is outdated.
    boolean replacesAny =
        file.stream()
            .filter(each -> !listed.contains(each))
            .filter(each -> each.node.equals(self) ? ownCounts : !former.contains(each))
            .anyMatch(each -> hasAddressOf(each.node, listed) || hasAddressOf(each.node, known));
    // A migrated directory may have no record of the file. One that omits the replica is only old.
    boolean mayBeEdited = !listed.isEmpty() || hasAddressOf(self, file);
    return !keepsAny && replacesAny && mayBeEdited;
  }

  private static boolean hasAddressOf(NodeId node, List<Address> addresses) {
    return addresses.stream().anyMatch(each -> each.node.equals(node));
  }

  /** Returns this book with the file of the current start. */
  AddressBook list(List<Address> file) {
    return new AddressBook(file, retired, former).reinstate(file).leave(listed, file);
  }

  /** Returns this book after the whole group has left the given addresses. */
  AddressBook retire(List<Address> known) {
    return new AddressBook(
        listed, Stream.concat(retired.stream(), known.stream()).distinct().toList(), former);
  }

  /** Returns this book with the addresses by which a member's clients recognize the group. */
  AddressBook inherit(IdentityReport member) {
    return leave(
        member.addresses().stream().map(value -> new Address(member.node(), value)).toList(),
        List.of());
  }

  /** Returns the book of a copy, which must not attract the clients of its original. */
  AddressBook withoutFormer() {
    return new AddressBook(listed, retired, List.of());
  }

  /**
   * Returns this book after a change of the membership, which may assign an address again later.
   */
  AddressBook afterChange(Configuration before, Configuration after) {
    List<Address> left = new ArrayList<>(Address.of(before));
    left.removeAll(Address.of(after));
    return leave(left.stream().filter(each -> !retired.contains(each)).toList(), List.of())
        .reinstate(left);
  }

  /** Remembers the addresses that are no longer in use. */
  private AddressBook leave(List<Address> before, List<Address> after) {
    List<Address> all =
        Stream.concat(former.stream(), before.stream().filter(each -> !after.contains(each)))
            .distinct()
            .toList();
    return new AddressBook(
        listed, retired, all.subList(Math.max(0, all.size() - FORMER_MAX), all.size()));
  }

  AddressBook reinstate(List<Address> usable) {
    return new AddressBook(
        listed, retired.stream().filter(each -> !usable.contains(each)).toList(), former);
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
    return retired.contains(new Address(member.node(), member.address())) ? member.at("") : member;
  }
}

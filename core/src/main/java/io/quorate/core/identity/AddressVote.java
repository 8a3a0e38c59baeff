// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.core.group.Addresses;
import io.quorate.core.group.GroupIdentity;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The response from one configured address, to a client or replica that looks for its group.
 *
 * @param expected whether the replica has the name that was configured for the address
 * @param listed the present and former addresses of its group, or none if they must not count yet
 */
public record AddressVote(
    String address, boolean expected, GroupIdentity group, Collection<String> listed) {

  /** Ignores the final dots of host names. */
  public AddressVote {
    address = Addresses.withoutFinalDot(address);
    listed = listed.stream().map(Addresses::withoutFinalDot).toList();
  }

  /**
   * Returns true if a group has a majority of the configured addresses. Where no other group
   * responds, the addresses that its replicas list count too, because members may be down or the
   * file may be outdated.
   */
  public static boolean hasMajority(
      GroupIdentity group, Set<String> configured, List<AddressVote> votes) {
    Set<String> addresses = new HashSet<>();
    Set<String> taken = new HashSet<>();
    for (AddressVote vote : votes) {
      if (!vote.group.equals(group)) {
        taken.add(vote.address);
        continue;
      }
      if (vote.expected) {
        addresses.add(vote.address);
      }
      addresses.addAll(vote.listed);
    }
    addresses.removeAll(taken);
    addresses.retainAll(configured.stream().map(Addresses::withoutFinalDot).toList());
    return 2 * addresses.size() > configured.size();
  }
}

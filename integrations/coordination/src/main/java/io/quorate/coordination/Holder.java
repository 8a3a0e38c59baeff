// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

/**
 * The holder of a lock, or the leader of an election.
 *
 * @param name the name of the owner or candidate
 * @param token its fencing token
 */
public record Holder(String name, long token) {
  static Holder of(Value value) {
    return new Holder(Grant.of(value).owner(), Grant.tokenOf(value));
  }
}

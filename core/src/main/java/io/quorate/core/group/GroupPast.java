// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import java.util.List;

/**
 * The evidence of a group's past that a replica shows to a client that looks for its group.
 *
 * @param ancestorsKnown whether the replica has applied its group id. Until then, a restored
 *     replica reports no ancestors
 * @param addresses the addresses in its configuration file, and those of former members
 */
public record GroupPast(boolean ancestorsKnown, List<String> addresses) {
  /** The past of a replica that is starting. */
  public static final GroupPast UNKNOWN = new GroupPast(false, List.of());
}

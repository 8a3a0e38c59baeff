// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;

/** The smallest configuration of a replica, to which tests add their settings. */
final class TestConfigs {
  static final NodeId N1 = NodeId.of("n1");

  /** One line, so that added settings are on line 2. */
  static final String BASE =
      "quorate { group = orders, backend = raft, members { n1 = \"127.0.0.1:7101\" } }\n";

  private TestConfigs() {}

  static QuorateConfig with(String settings) {
    return QuorateConfig.parse(BASE + "quorate { " + settings + " }", N1);
  }

  static QuorateConfig withRaft(String settings) {
    return with("raft { " + settings + " }");
  }
}

// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class LeaderConfigSectionTest {
  private final ConfigBuilder config =
      QuorateConfig.builder()
          .set("group", "orders")
          .set("backend", "raft")
          .member("n1", "127.0.0.1:7101");

  @Test
  void spreadsByDefaultOnlyOnASharedAddress() {
    assertThat(isEnabled(false)).isFalse();
    assertThat(isEnabled(true)).isTrue();
    config.set("leader.spread", "always");
    assertThat(isEnabled(false)).isTrue();
    config.set("leader.spread", "never");
    assertThat(isEnabled(true)).isFalse();
  }

  @Test
  void warnsAboutAnUnknownMember() {
    assertThat(config.set("leader.preferred", "n9").node("n1").warnings())
        .singleElement()
        .asString()
        .contains("lists n9, which is not in quorate.members [n1]");
  }

  @Test
  void rejectsDuplicateAndInvalidNames() {
    assertThatThrownBy(() -> config.set("leader.preferred", "n1,n1,a/b").node("n1"))
        .hasMessageContainingAll("lists n1 twice", "a/b");
  }

  private boolean isEnabled(boolean sharesAddress) {
    return config.node("n1").replica().leader().preference(() -> sharesAddress).isEnabled();
  }
}

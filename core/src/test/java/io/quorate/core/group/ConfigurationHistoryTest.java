// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConfigurationHistoryTest {
  private static final Configuration ONE = Configuration.ofVoters(List.of(NodeId.of("n1")));
  private static final Configuration TWO =
      Configuration.ofVoters(List.of(NodeId.of("n1"), NodeId.of("n2")));
  private static final Configuration THREE =
      Configuration.ofVoters(List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3")));

  private final ConfigurationHistory history = new ConfigurationHistory(ONE);

  private static Entry entry(long slot, Configuration configuration) {
    return Entry.control(
        EntryKind.CONFIGURATION, slot, 1, slot, 0, ChainHash.ROOT, configuration.encode());
  }

  /**
   * A repaired configuration entry must take effect. Otherwise a replica that started with a
   * damaged entry would keep using the old membership.
   */
  @Test
  void repairedConfigurationTakesEffect() {
    history.putBack(entry(5, TWO));
    assertThat(history.current()).isEqualTo(TWO);
    assertThat(history.slot()).isEqualTo(5);
    history.putBack(entry(5, TWO));
    history.truncateFrom(5);
    assertThat(history.current()).isEqualTo(ONE);
  }

  @Test
  void repairedConfigurationIsInsertedInSlotOrder() {
    history.append(entry(9, THREE));
    history.putBack(entry(5, TWO));
    assertThat(history.current()).isEqualTo(THREE);
    assertThat(history.at(8).configuration()).isEqualTo(TWO);
  }

  @Test
  void ignoresRepairCoveredBySnapshot() {
    history.rebase(7, THREE.encode());
    history.putBack(entry(5, TWO));
    assertThat(history.at(7).configuration()).isEqualTo(THREE);
    assertThat(history.slot()).isEqualTo(7);
  }
}

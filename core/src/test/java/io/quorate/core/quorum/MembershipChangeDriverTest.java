// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.group.MemberChange;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests a leader's membership change steps on a log that the test commits manually. */
class MembershipChangeDriverTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");
  private static final NodeId N4 = NodeId.of("n4");
  private static final Configuration THREE = Configuration.ofVoters(List.of(N1, N2, N3));
  private static final MemberChange REPLACE = new MemberChange.Replace(N3, N4, "d:1");
  private static final long LAG_MAX = 4;
  private static final Now NOW = new Now(0, 0);

  private final FakeLeaderContext log = new FakeLeaderContext();
  private final MembershipChangeDriver driver = new MembershipChangeDriver(log, LAG_MAX);

  /**
   * A fake leader whose log holds only configurations. A replica counts as alive only if the test
   * has set its match slot.
   */
  private static final class FakeLeaderContext implements MembershipChangeDriver.LeaderContext {
    private final ConfigurationHistory configurations = new ConfigurationHistory(THREE);
    private final TreeMap<NodeId, Long> matches = new TreeMap<>();
    private final TreeMap<NodeId, Long> applied = new TreeMap<>();
    private long last;
    private long commit;

    void append(Configuration next) {
      last++;
      byte[] body = next.encode();
      configurations.append(
          Entry.control(EntryKind.CONFIGURATION, last, 1, 1, 1, ChainHash.ROOT, body));
    }

    @Override
    public boolean canServe(NodeId node) {
      return true;
    }

    @Override
    public boolean servesAt(NodeId node, long slot) {
      return applied.getOrDefault(node, match(node)) >= slot;
    }

    @Override
    public ConfigurationHistory configurations() {
      return configurations;
    }

    @Override
    public long commit() {
      return commit;
    }

    @Override
    public long lastSlot() {
      return last;
    }

    @Override
    public long match(NodeId node) {
      return matches.getOrDefault(node, 0L);
    }

    @Override
    public boolean isAlive(NodeId node, Now now) {
      return matches.containsKey(node);
    }
  }

  private @Nullable String refusal(MemberChange change, @Nullable Configuration from) {
    Refusal refused = driver.refusal(new ChangeRequest(change, from, true), true, NOW);
    return refused == null ? null : refused.code() + ": " + refused.text();
  }

  private Configuration next() {
    return Objects.requireNonNull(driver.next(NOW));
  }

  /**
   * A replacement adds a learner, waits for it to catch up, and then enters and leaves joint
   * consensus. Each step waits until the previous one is committed.
   */
  @Test
  void replacementCompletesAutomatically() {
    log.append(driver.begin(1, new ChangeRequest(REPLACE, null, false)));
    assertThat(driver.next(NOW)).as("not committed yet").isNull();
    log.commit = 1;
    assertThat(driver.next(NOW)).as("n4 has not responded").isNull();
    log.matches.put(N4, 0L);
    assertThat(driver.next(NOW)).as("n4 lacks the entry that adds it").isNull();
    log.matches.put(N4, 1L);
    log.last = 2 + LAG_MAX;
    assertThat(driver.next(NOW)).as("n4 lags").isNull();
    log.matches.put(N4, 2L);
    log.applied.put(N4, 0L);
    assertThat(driver.next(NOW)).as("n4 has not applied the entry that adds it").isNull();
    log.applied.put(N4, 1L);

    log.append(next());
    assertThat(log.configurations.current().isJoint()).isTrue();
    assertThat(driver.next(NOW)).isNull();
    log.commit = log.last;
    log.append(next());
    assertThat(log.configurations.current().voters()).containsExactly(N1, N2, N4);
    log.commit = log.last;
    assertThat(driver.next(NOW)).as("nothing is left to do").isNull();
  }

  /**
   * A membership change must not start while the previous one is uncommitted, because a new leader
   * could still truncate the previous change.
   */
  @Test
  void rejectsConcurrentChange() {
    log.append(driver.begin(1, new ChangeRequest(REPLACE, null, false)));
    assertThat(refusal(new MemberChange.Remove(N4), null))
        .startsWith(RefusalCode.OVERLOADED.name())
        .contains("not committed yet");
    log.commit = 1;
    assertThat(refusal(new MemberChange.Remove(N4), null)).isNull();
  }

  /**
   * A membership change is rejected if the configuration has changed since the requester read it.
   */
  @Test
  void rejectsChangeBasedOnStaleConfiguration() {
    assertThat(refusal(REPLACE, THREE)).isNull();
    assertThat(refusal(REPLACE, Configuration.ofVoters(List.of(N1, N2))))
        .isEqualTo(
            "UNSUPPORTED: the membership changed concurrently and is now n1, n2, n3. "
                + "Review the new membership and try again");
  }
}

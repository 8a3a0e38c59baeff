// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SessionOwnerTest {
  private static final SessionOwner ANN = SessionOwner.named(List.of("ann"));
  private static final SessionOwner BEN = SessionOwner.named(List.of("ben"));

  @ParameterizedTest
  @ValueSource(longs = {1, 1_000, 333_333_333, 3_600_000_000_000L, Long.MAX_VALUE})
  void timeoutRecordsOnlyTheLastOwner(long ttlNanos) {
    long owned = ANN.recordIn(ttlNanos);

    assertThat(BEN.mayUse(ttlNanos)).isTrue();
    assertThat(ANN.mayUse(owned)).isTrue();
    assertThat(BEN.mayUse(owned)).isFalse();
    assertThat(ANN.mayUse(BEN.recordIn(owned))).isFalse();
    assertThat(owned).isGreaterThanOrEqualTo(Math.min(ttlNanos, 1L << 62));
    assertThat(owned - ttlNanos).isLessThan(1_100_000_000);
  }

  @Test
  void storedFormatIsStable() {
    assertThat(ANN.recordIn(3_600_000_000_000L)).isEqualTo(3_600_970_360_301L);
  }
}

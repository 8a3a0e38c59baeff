// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackendSpecsTest {
  private static QuorateConfig config(String raft) {
    return QuorateConfig.parse(
        "quorate { group = g, backend = raft, members.n1 = \"127.0.0.1:1\", raft { "
            + raft
            + " } }",
        NodeId.of("n1"));
  }

  @Test
  void detectsLeaseReadsWithoutTheBackend() {
    assertThat(BackendSpecs.hasLeaseReads(new BackendSpec("vsr", ""))).isFalse();
    assertThat(BackendSpecs.hasLeaseReads(new BackendSpec("vsr", "lease-reads = \"true\"")))
        .isTrue();
    assertThat(BackendSpecs.hasLeaseReads(new BackendSpec("s3", "lease = \"0 s\""))).isFalse();
    assertThat(BackendSpecs.hasLeaseReads(new BackendSpec("s3", "lease = \"2 s\""))).isTrue();
  }

  @Test
  void omitsSecrets() {
    String settings =
        "quorate.other { secret-key = a, login.password = b, url = \"https://ann:c@store/x\" }";

    assertThat(BackendSpecs.of("other", ConfigFactory.parseString(settings)).settings())
        .isEqualTo("url = \"https://store/x\"\n");
  }

  @Test
  void prefersAConfigurationThatDiffersOnlyInLocalSettings() {
    QuorateConfig config = config("heartbeat-interval = 20 ms");

    assertThat(BackendSpecs.overlay(config, BackendSpecs.of(config("")))).isSameAs(config);
  }

  @Test
  void outdatedConfigurationAgreesWithAnUpdatedOne() {
    QuorateConfig updated = config("pre-vote = false");

    QuorateConfig overlaid =
        BackendSpecs.overlay(config("heartbeat-interval = 20 ms"), BackendSpecs.of(updated));

    assertThat(overlaid.effective()).isEqualTo(updated.effective());
    assertThat(overlaid.agreement()).isEqualTo(updated.agreement());
    assertThat(overlaid.settingsAgreement()).isEqualTo(updated.settingsAgreement());
  }

  @Test
  void storedSettingsMayUseFormerKeysAndAnySpellingOfUnits() {
    BackendSpec stored = new BackendSpec("raft", "pre-vote = \"false\"\nrest = \"1.001 SEC\"\n");
    QuorateConfig renamed = config("pre-vote = false, idle-heartbeat-delay = 1001 ms");

    assertThat(BackendSpecs.overlay(config(""), stored).effective()).isEqualTo(renamed.effective());
    assertThat(BackendSpecs.isEquivalent(stored, BackendSpecs.of(renamed))).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "vsr | a = 1 | unknown backend",
        "raft | pre-vot = true | did you mean quorate.raft.pre-vote",
        "raft | pre-vote = 7 | must be true or false",
        "raft | pre-vote = ${HOME} | malformed",
        "raft | include \"other.conf\" | expected a backend setting"
      })
  void rejectsInvalidSpecifications(String name, String settings, String message) {
    assertThatThrownBy(() -> BackendSpecs.overlay(config(""), new BackendSpec(name, settings)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }
}

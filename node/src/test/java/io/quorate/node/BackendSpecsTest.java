// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static io.quorate.node.TestConfigs.withRaft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.quorate.core.group.BackendSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackendSpecsTest {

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
    QuorateConfig config = withRaft("heartbeat-interval = 20 ms");

    assertThat(BackendSpecs.overlay(config, BackendSpecs.of(withRaft("")))).isSameAs(config);
  }

  @Test
  void outdatedConfigurationAgreesWithAnUpdatedOne() {
    QuorateConfig updated = withRaft("pre-vote = false");

    QuorateConfig overlaid =
        BackendSpecs.overlay(withRaft("heartbeat-interval = 20 ms"), BackendSpecs.of(updated));

    assertThat(overlaid.effective()).isEqualTo(updated.effective());
    assertThat(overlaid.agreement()).isEqualTo(updated.agreement());
    assertThat(overlaid.settingsAgreement()).isEqualTo(updated.settingsAgreement());
  }

  @Test
  void storedSettingsMayUseFormerKeysAndAnySpellingOfUnits() {
    BackendSpec stored = new BackendSpec("raft", "pre-vote = \"false\"\nrest = \"1.001 SEC\"\n");
    QuorateConfig renamed = withRaft("pre-vote = false, idle-heartbeat-delay = 1001 ms");

    assertThat(BackendSpecs.overlay(withRaft(""), stored).effective())
        .isEqualTo(renamed.effective());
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
    assertThatThrownBy(() -> BackendSpecs.overlay(withRaft(""), new BackendSpec(name, settings)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }
}

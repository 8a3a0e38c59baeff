// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandResult;
import io.quorate.sim.rule.Rule;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the sample scenario for each protocol safety rule passes when the rule is enabled and
 * fails when it is disabled.
 */
@Tag("full")
class DisabledRulesTest {
  @ParameterizedTest
  @EnumSource
  void scenarioFailsOnlyWithoutRule(Rule rule) {
    rule.protocols().forEach(protocol -> assertRuleIsNeeded(rule, protocol));
  }

  private static void assertRuleIsNeeded(Rule rule, String protocol) {
    String scenario =
        Path.of(System.getProperty("quorate.root"), "samples/rules", rule.word() + ".txt")
            .toString();

    CommandResult with = CommandResult.of("sim", "--backend", protocol, "--scenario", scenario);
    CommandResult without =
        CommandResult.of(
            "sim", "--backend", protocol, "--without", rule.word(), "--scenario", scenario);

    assertThat(with.code()).as(with.out()).isZero();
    assertThat(without.code()).as(without.out() + without.err()).isEqualTo(1);
    assertThat(without.out())
        .contains(" --without " + rule.word())
        .contains("Without the rule \"" + rule.heading() + "\"")
        .doesNotContain("the simulator failed");
  }

  @Test
  void listsAllRules() {
    CommandResult run = CommandResult.of("sim", "--without", "list");

    assertThat(run.code()).isZero();
    for (Rule rule : Rule.values()) {
      assertThat(run.out()).contains(rule.word() + " (").contains(rule.heading());
    }
  }
}

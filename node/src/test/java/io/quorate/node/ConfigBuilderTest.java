// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.node.config.ConfigurationException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the builder produces the same configuration as an equivalent file. */
class ConfigBuilderTest {
  @TempDir private Path tempDir;

  private ConfigBuilder orders() {
    return QuorateConfig.builder()
        .set("group", "orders")
        .set("backend", "raft")
        .set("data-dir", tempDir)
        .member("n.1", "127.0.0.1:7101")
        .member("n2", "127.0.0.1:7102");
  }

  @Test
  void flatPropertiesReplaceWholeLists() {
    ConfigBuilder flat =
        orders()
            .setAll(Map.of("leader.preferred", "n.1,n2,3", "members.3", "127.0.0.1:7103"))
            .setAll(Map.of("leader.preferred[10]", "n2", "leader.preferred.9", "3"));
    ConfigBuilder plain =
        orders().member("3", "127.0.0.1:7103").set("leader.preferred", List.of("3", "n2"));

    assertThat(flat.node("n2").effective()).isEqualTo(plain.node("n2").effective());
    assertThatThrownBy(() -> flat.setAll(Map.of("access.read", "a", "access.read[0]", "b")))
        .hasMessageContaining("set in two ways");
  }

  @Test
  void matchesEquivalentFile() {
    QuorateConfig built =
        orders()
            .set("sessions.max", 7)
            .set("sessions.expire-after", Duration.ofSeconds(90))
            .set("quorate.limits.command", "2 KiB")
            .node("n.1");
    QuorateConfig parsed =
        QuorateConfig.parse(
            """
            quorate {
              group = orders, backend = raft, data-dir = "%s"
              members { "n.1" = "127.0.0.1:7101", n2 = "127.0.0.1:7102" }
              sessions { max = 7, expire-after = 90 s }
              limits.command = 2 KiB
            }
            """
                .formatted(tempDir),
            NodeId.of("n.1"));
    assertThat(built.effective()).isEqualTo(parsed.effective());
    assertThat(built.agreement()).isEqualTo(parsed.agreement());
    assertThat(built.dataDirectory()).isEqualTo(tempDir.resolve("orders").resolve("n.1"));
    assertThat(orders().clients().members()).isEqualTo(parsed.members());
  }

  @Test
  void acceptsListsOfNames() {
    ConfigBuilder builder = orders().set("access.write", List.of("shop", "billing"));

    assertThat(builder.values().getString("quorate.access.write")).isEqualTo("shop,billing");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.set("access.write", List.of("CN=shop,anybody")))
        .withMessageContainingAll("access.write", "CN=shop,anybody");
  }

  @Test
  void joiningNodeNeedNotBeListed() {
    QuorateConfig joining = orders().joining("n3", "127.0.0.1:7103");
    assertThat(joining.joins()).isTrue();
    assertThat(joining.node()).isEqualTo(NodeId.of("n3"));
    assertThat(joining.agreement()).isEqualTo(orders().node("n2").agreement());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> orders().joining("n3", "7103"))
        .withMessageContaining("7103");
  }

  @Test
  void reportsSameErrorsAsFile() {
    assertThatThrownBy(
            () -> orders().set("sessions.max", -1).set("limits.comand", "1 MiB").node("n2"))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("quorate.sessions.max")
        .hasMessageContaining("quorate.limits.comand");
    assertThatThrownBy(() -> QuorateConfig.builder().node("n1"))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("quorate.backend")
        .hasMessageContaining("quorate.members");
    assertThatThrownBy(() -> orders().set("sessions", 1).set("sessions.max", 1).node("n2"))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("conflicting settings");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> orders().set("sessions..max", 1))
        .withMessageContaining("\"sessions..max\" is not a valid key");
  }
}

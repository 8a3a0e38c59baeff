// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.group.Addresses;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EndpointTest {

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1:7101", "host.example:1", "[::1]:7101", "localhost:65535"})
  void roundTripsThroughString(String text) {
    assertThat(Endpoint.parse(text)).hasToString(text);
  }

  @ParameterizedTest
  @CsvSource({
    "Node1.Example.COM:07101, node1.example.com:7101",
    "node1.example.com.:1, node1.example.com.:1",
    "node-007:1, node-007:1",
    "010.000.0.100:1, 10.0.0.100:1",
    "[10.0.0.1]:1, 10.0.0.1:1",
    "[0:0:0:0:0:0:0:1]:1, [::1]:1",
    "[0::0]:1, [::]:1",
    "[2001:0DB8:0:0:1:0:0:1]:1, [2001:db8::1:0:0:1]:1",
    "[1:0:0:10:0:0:0:0]:1, [1:0:0:10::]:1",
    "[1::3:4:5:6:7:8]:1, [1:0:3:4:5:6:7:8]:1",
    "[::FFFF:10.0.1.2]:1, 10.0.1.2:1",
    "[::ffff:a00:102]:1, 10.0.1.2:1",
    "[FE80::01%enP1]:1, [fe80::1%enP1]:1",
    "[1::2::3]:1, [1::2::3]:1",
  })
  void hasOneSpelling(String text, String spelling) {
    assertThat(Endpoint.parse(text)).isEqualTo(Endpoint.parse(spelling)).hasToString(spelling);
    assertThat(Addresses.normalize(text)).isEqualTo(spelling);
  }

  @Test
  void parsesIpv6() {
    assertThat(Endpoint.parse("[fe80::1]:80")).isEqualTo(new Endpoint("fe80::1", 80));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "host", ":80", "host:", "host:x", "::1:80", "host:65536", "host:-1"})
  void rejectsInvalidAddress(String text) {
    assertThatThrownBy(() -> Endpoint.parse(text)).isInstanceOf(IllegalArgumentException.class);
  }
}

// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.node.config.Endpoint;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class CertificateNamesTest {
  private static final NodeId N1 = NodeId.of("n1");

  private static boolean matches(String name, String host) {
    SortedMap<NodeId, Endpoint> members = new TreeMap<>();
    members.put(N1, new Endpoint(host, 7101));
    members.put(NodeId.of("n2"), new Endpoint("n2.example", 7101));
    return new CertificateNames(Set.of(name), CertificateNames.Likeness.SAME_KIND)
        .matchesReplica(N1, members);
  }

  @Test
  void matchesNodeNameOrHost() {
    assertThat(matches("n1", "n1.example")).isTrue();
    assertThat(matches("N1.Example", "n1.example")).isTrue();
    assertThat(matches("*.example", "n1.example")).isTrue();
    assertThat(matches("0:0:0:0:0:0:0:1", "::1")).isTrue();
    assertThat(matches("n2", "n1.example")).as("another member").isFalse();
    assertThat(matches("n2.example", "n1.example")).isFalse();
    assertThat(matches("*.example", "a.n1.example")).isFalse();
    assertThat(matches("ann", "n1.example")).isFalse();
  }

  @Test
  void unknownReplicaRequiresMemberCertificate() {
    SortedMap<NodeId, Endpoint> members = new TreeMap<>();
    members.put(N1, new Endpoint("10.0.0.1", 7101));
    NodeId unknown = NodeId.of("ann");

    assertThat(
            new CertificateNames(Set.of("10.0.0.1"), CertificateNames.Likeness.SAME_KIND)
                .matchesReplica(unknown, members))
        .isTrue();
    assertThat(
            new CertificateNames(Set.of("ann", "10.0.0.4"), CertificateNames.Likeness.SAME_KIND)
                .matchesReplica(unknown, members))
        .isFalse();
  }
}

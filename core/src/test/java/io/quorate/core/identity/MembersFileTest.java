// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import static io.quorate.core.identity.TestDirectory.ALL;
import static io.quorate.core.identity.TestDirectory.GROUP;
import static io.quorate.core.identity.TestDirectory.N1;
import static io.quorate.core.identity.TestDirectory.N2;
import static io.quorate.core.identity.TestDirectory.N3;
import static io.quorate.core.identity.TestDirectory.empty;
import static io.quorate.core.identity.TestDirectory.initial;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.Checksums;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.protocol.StopReason;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class MembersFileTest {
  private static final String THREE_VOTERS =
      HexFormat.of().formatHex(Configuration.ofVoters(ALL).encode());

  @Test
  void everyFieldSurvivesARestart() {
    TestDirectory n1 = initial(N1, GROUP);
    TestDirectory n2 = initial(N2, GROUP);
    n1.replica.setListedAddresses(new TreeMap<>(Map.of(N1, "a:1")), false);
    n1.applyRecords(2, n1, n2);
    assertThat(n1.dial(n2)).isTrue();
    MembershipRecord record =
        n1.replica
            .record()
            .edit(next -> {
              next.history = next.history.child(GroupIdentity.of(200));
              next.acceptedList = -5;
              next.ignored.add(6L);
              next.exclusion = new Exclusion(StopReason.SUPERSEDED, "two\nlines", 7);
            });

    assertThat(MembersFileCodec.decode(N1, record.encode())).isEqualTo(record);
  }

  @Test
  void damageOfAnyByteIsDetected() {
    TestDirectory n1 = initial(N1, GROUP);
    byte[] intact = n1.disk;
    for (int i = 0; i < intact.length; i++) {
      n1.disk = intact.clone();
      n1.disk[i] ^= 1;
      assertThatThrownBy(n1::restart)
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining("--lost-disk");
    }
  }

  @Test
  void migratedMembersWithoutRecordsConnectAndRememberTheirStarts() {
    TestDirectory n1 = migrated(N1, "starts=a1", "met.n2=0 2 b2 0");
    TestDirectory n2 = migrated(N2, "starts=b1 b2");
    TestDirectory oldCopy = migrated(N2, "starts=b1");

    assertThat(oldCopy.dial(n1)).isFalse();
    assertThat(n2.dial(n1)).isTrue();
    assertThat(new String(n1.disk, StandardCharsets.UTF_8)).startsWith("format=2\n");
  }

  @Test
  void oldMachineFromBeforeAForcedRecoveryWithTheSameIdStopsNothing() {
    TestDirectory recovered = migrated(N1, "starts=a1", "line=77", "place=5 0 -1 " + THREE_VOTERS);
    String withoutN1 = HexFormat.of().formatHex(Configuration.ofVoters(List.of(N2, N3)).encode());
    TestDirectory old = migrated(N2, "starts=b1", "place=900 0 -1 " + withoutN1);

    assertThat(recovered.dial(old)).isFalse();
    assertThat(recovered.stopReason()).isNull();
  }

  @Test
  void migrationKeepsAnExclusion() {
    TestDirectory removed =
        migrated(N1, "starts=a1", "place=5 -2 -1 " + THREE_VOTERS, "aside=gone");

    assertThat(removed.replica.exclusion()).isEqualTo(new Exclusion(StopReason.REMOVED, "gone", 0));
  }

  @Test
  void unadmittedReplacementIsRefusedAndUnchanged() {
    TestDirectory directory = empty(N3);
    byte[] old =
        formatOne("generation=1700000000", "place=0 " + Long.MAX_VALUE + " -1 " + THREE_VOTERS);
    directory.disk = old;

    assertThatThrownBy(directory::restart).hasMessageContaining("--lost-disk' again");
    assertThat(directory.disk).isSameAs(old);
  }

  private static TestDirectory migrated(NodeId name, String... lines) {
    return new TestDirectory(name, ALL, file -> file.replace(formatOne(lines)));
  }

  private static byte[] formatOne(String... lines) {
    String text =
        "format=1\nmembers=n1 n2 n3\nfirst=1\nid=" + GROUP + "\n" + String.join("\n", lines) + "\n";
    return (text + "checksum=" + Checksums.crc32cHex(text) + "\n").getBytes(StandardCharsets.UTF_8);
  }
}

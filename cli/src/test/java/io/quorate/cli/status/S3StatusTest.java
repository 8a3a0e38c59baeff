// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CommandResult;
import io.quorate.cli.support.Json;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code status} and {@code admin inspect} on the S3 backend with a local directory store.
 */
@Tag("full")
class S3StatusTest {
  @TempDir private Path tempDir;
  @AutoClose private LocalCluster cluster;

  @BeforeEach
  void configure() {
    cluster = new LocalCluster(tempDir, "s3", 1, KvStateMachine::new);
  }

  @Test
  void statusShowsS3DetailsAndRequestLoad() throws IOException {
    cluster.startAll().awaitLeader();
    CommandResult.on(cluster, "kv", "put", "a", "1").assertSucceeds();
    CommandResult.on(cluster, "status", "--sample-time", "100ms")
        .assertSucceeds()
        .contains("root version: 1", "segment: epoch 1 from slot 1", "window: ", "PUT/s, ")
        .contains(" per hour at this load");
    CommandResult run = CommandResult.on(cluster, "status", "--sample-time", "0s", "--json");
    JsonNode replica = Json.parse(run.out()).get("replicas").get(0);
    assertThat(replica.get("details").get("root_version").textValue()).isEqualTo("1");
    assertThat(replica.get("load").get("puts_per_second").doubleValue()).isPositive();
    assertThat(replica.get("load").get("dollars_per_hour").doubleValue()).isPositive();
  }

  /** The shared configuration lists no members, so each replica registers its own address. */
  @Test
  void membersRegisterWithoutConfiguredList() throws IOException {
    Path config = cluster.configFile();
    Files.writeString(config, Files.readString(config).replaceFirst("members.n1 .*", ""));
    assertThat(CommandResult.on(cluster, "serve", "--node", "n1").err())
        .contains("quorate.members is missing or empty", "'--join HOST:PORT' to 'quorate serve'");

    String address = cluster.join("n1");
    cluster.awaitLeader();
    CommandResult members = CommandResult.of("admin", "members", "--connect", address);
    assertThat(members.out())
        .contains("n1    " + address)
        .contains("members join when they start and leave when they stop");
    String[] add = {"admin", "add", "n2=127.0.0.1:7102", "--connect", address};
    CommandResult refused = CommandResult.of(add);
    assertThat(refused.code()).isNotZero();
    assertThat(refused.err()).contains("To add a replica, start it; to remove a replica, stop it");
    cluster.stop("n1");
    CommandResult.on(cluster, "admin", "inspect").assertSucceeds();
    try (var objects = Files.walk(tempDir.resolve("bucket"))) {
      assertThat(objects.filter(path -> path.getParent().endsWith("nodes")))
          .as("registrations after a clean shutdown")
          .isEmpty();
    }
  }

  @Test
  void inspectsLogOfStoppedGroup() throws IOException {
    assertThat(CommandResult.on(cluster, "admin", "inspect"))
        .satisfies(run -> {
          assertThat(run.code()).isEqualTo(2);
          assertThat(run.err()).contains("directory ").contains(" does not exist");
        });
    cluster.startAll().awaitLeader();
    CommandResult.on(cluster, "kv", "put", "a", "1").assertSucceeds();
    cluster.kill("n1");

    CommandResult.on(cluster, "admin", "inspect")
        .assertSucceeds()
        .contains("epoch: 1", "leader: n1 ", "last hour: ", "intact: ");

    Path first = entryOfSlotOne();
    byte[] bytes = Files.readAllBytes(first);
    bytes[bytes.length - 1] ^= 1;
    Files.write(first, bytes);
    CommandResult damaged = CommandResult.on(cluster, "admin", "inspect", "--json");
    assertThat(damaged.code()).isEqualTo(1);
    JsonNode json = Json.parse(damaged.out());
    assertThat(json.get("whole").booleanValue()).isFalse();
    assertThat(json.get("damage")).hasSize(1);
    assertThat(json.get("last_hour").get("objects").longValue()).isPositive();
  }

  private Path entryOfSlotOne() throws IOException {
    try (Stream<Path> files = Files.walk(tempDir.resolve("bucket"))) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> String.valueOf(file.getFileName()).startsWith("0000000000000001"))
          .findFirst()
          .orElseThrow();
    }
  }

  @Test
  void inspectRequiresEitherDirectoryOrConfig() {
    for (String[] wrong :
        new String[][] {
          {"admin", "inspect"},
          {"admin", "inspect", "data", "--config", "quorate.conf"},
          {"admin", "inspect", "data", "--json"}
        }) {
      CommandResult.of(wrong).assertFails(2).startsWith("quorate: ").hasLineCount(1);
    }
  }

  @Test
  void computesLoadBetweenSamples() {
    TreeMap<String, Long> earlier = new TreeMap<>();
    earlier.put("uptime_ms", 10_000L);
    earlier.put("object_create_stored", 100L);
    earlier.put("object_get_found", 7L);
    TreeMap<String, Long> later = new TreeMap<>(earlier);
    later.put("uptime_ms", 12_000L);
    later.put("object_create_stored", 140L);
    later.put("object_replace_stored", 1L);
    assertThat(ObjectStoreLoad.between(earlier, later))
        .hasValueSatisfying(load -> {
          assertThat(load.intervalMillis()).isEqualTo(2_000);
          assertThat(load.writes()).isEqualTo(41);
          assertThat(load.reads()).isZero();
          assertThat(load.dollarsPerHour()).isBetween(0.368, 0.370); // 20.5 PUT/s at $5 per million
        });
    assertThat(ObjectStoreLoad.between(null, later))
        .hasValueSatisfying(load -> assertThat(load.intervalMillis()).isEqualTo(12_000));
    later.put("uptime_ms", 3_000L); // The replica restarted between the samples.
    assertThat(ObjectStoreLoad.between(earlier, later))
        .hasValueSatisfying(load -> assertThat(load.writes()).isEqualTo(141));
    later.remove("uptime_ms");
    assertThat(ObjectStoreLoad.between(null, later)).isEmpty();
  }
}

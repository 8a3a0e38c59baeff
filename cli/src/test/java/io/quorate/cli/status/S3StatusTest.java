// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code status} and {@code admin inspect} on the S3 backend with a local directory store.
 */
@Tag("full")
class S3StatusTest extends GroupFixture {

  @BeforeEach
  void configure() {
    create("s3", 1);
  }

  @Test
  void statusShowsS3DetailsAndRequestLoad() throws IOException {
    group.startAll().awaitLeader();
    run("kv put a 1").assertSucceeds();
    run("status --sample-time 100ms")
        .assertSucceeds()
        .contains("root version: 1", "segment: epoch 1 from slot 1", "window: ", "PUT/s, ")
        .contains(" per hour at this load");
    CommandResult run = run("status --sample-time 0s --json");
    JsonNode replica = run.json().get("replicas").get(0);
    assertThat(replica.get("details").get("root_version").textValue()).isEqualTo("1");
    assertThat(replica.get("load").get("puts_per_second").doubleValue()).isPositive();
    assertThat(replica.get("load").get("dollars_per_hour").doubleValue()).isPositive();
  }

  /** The shared configuration lists no members, so each replica registers its own address. */
  @Test
  void membersRegisterWithoutConfiguredList() throws IOException {
    Path config = group.configFile();
    Files.writeString(config, Files.readString(config).replaceFirst("members.n1 .*", ""));
    assertThat(run("serve --node n1").err())
        .contains("quorate.members is missing or empty", "'--join HOST:PORT' to 'quorate serve'");

    String address = group.join("n1");
    group.awaitLeader();
    CommandResult members = CommandResult.of("admin", "members", "--connect", address);
    assertThat(members.out())
        .contains("n1    " + address)
        .contains("members join when they start and leave when they stop");
    String[] add = {"admin", "add", "n2=127.0.0.1:7102", "--connect", address};
    CommandResult refused = CommandResult.of((Object[]) add);
    assertThat(refused.code()).isNotZero();
    assertThat(refused.err()).contains("To add a replica, start it; to remove a replica, stop it");
    group.stop("n1");
    run("admin inspect").assertSucceeds();
    try (var objects = Files.walk(directory.resolve("bucket"))) {
      assertThat(objects.filter(path -> path.getParent().endsWith("nodes")))
          .as("registrations after a clean shutdown")
          .isEmpty();
    }
  }

  @Test
  void inspectsLogOfStoppedGroup() throws IOException {
    run("admin inspect").assertFails(2).contains("directory ", " does not exist");
    group.startAll().awaitLeader();
    run("kv put a 1").assertSucceeds();
    group.kill("n1");

    run("admin inspect")
        .assertSucceeds()
        .contains("epoch: 1", "leader: n1 ", "last hour: ", "intact: ");

    Path first = entryOfSlotOne();
    byte[] bytes = Files.readAllBytes(first);
    bytes[bytes.length - 1] ^= 1;
    Files.write(first, bytes);
    CommandResult damaged = run("admin inspect --json");
    assertThat(damaged.code()).isEqualTo(1);
    JsonNode json = damaged.json();
    assertThat(json.get("whole").booleanValue()).isFalse();
    assertThat(json.get("damage")).hasSize(1);
    assertThat(json.get("last_hour").get("objects").longValue()).isPositive();
  }

  private Path entryOfSlotOne() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("bucket"))) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> String.valueOf(file.getFileName()).startsWith("0000000000000001"))
          .findFirst()
          .orElseThrow();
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

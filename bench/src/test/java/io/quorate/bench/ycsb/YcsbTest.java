// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.jmh.NetworkBenchmarkCluster;
import io.quorate.s3.endpoint.LatencyModel;
import io.quorate.samples.kv.KvStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.Vector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import site.ycsb.ByteIterator;
import site.ycsb.Status;
import site.ycsb.StringByteIterator;
import site.ycsb.measurements.Measurements;
import site.ycsb.measurements.exporter.JSONArrayMeasurementsExporter;
import site.ycsb.measurements.exporter.TextMeasurementsExporter;

@ResourceLock("TempDirectories") // The groups of one JVM share their prefix.
final class YcsbTest {
  /** Has the logs of YCSB, to which a failure refers. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void allWorkloadsVerifyTheirData(String backend) throws Exception {
    var results =
        new YcsbRunner(200, 200, 8, directory)
            .run(backend, EnumSet.allOf(YcsbWorkload.class), phase -> {});

    assertThat(results.values()).hasSize(6).allMatch(result -> result.verified() > 0);
  }

  @Test
  void jsonExporterHasItsLibrary() throws IOException {
    Path results = directory.resolve("results.json");
    try (var exporter = new JSONArrayMeasurementsExporter(Files.newOutputStream(results))) {
      exporter.write("READ", "Operations", 7);
    }
    assertThat(results).content().contains("\"READ\"");
  }

  @Test
  void incompleteRunFails() throws IOException {
    Path log = Files.writeString(directory.resolve("log"), "[READ], Return=OK, 9");

    assertThatThrownBy(() -> YcsbResult.read(log, 10)).hasMessageContaining("completed 9 of 10");
  }

  @Test
  void scansSpanPagesAndDetectWrongData() throws Exception {
    try (var group =
        new NetworkBenchmarkCluster("raft", Map.of(), LatencyModel.NONE, KvStateMachine::new)) {
      Properties properties = new Properties();
      properties.putAll(Map.of("recordcount", "4", "fieldcount", "400", "dataintegrity", "true"));
      properties.put(
          QuorateDb.CONFIG,
          Files.writeString(directory.resolve("group.conf"), group.configuration()).toString());
      Measurements.setProperties(properties);
      VerifyingWorkload workload = new VerifyingWorkload();
      workload.init(properties);
      QuorateDb db = new QuorateDb();
      db.setProperties(properties);
      db.init();
      try {
        for (int i = 0; i < 4; i++) {
          assertThat(workload.doInsert(db, null)).isTrue();
        }
        Vector<HashMap<String, ByteIterator>> rows = new Vector<>();
        db.scan("usertable", "user", 3, null, rows);
        assertThat(rows).hasSize(3).allMatch(row -> row.size() == 400);

        String first = rows.getFirst().get("field0").toString().split(":")[0];
        workload.doTransactionScan(db);
        assertThat(export().verified()).isPositive();

        rows.clear();
        db.scan("usertable", "user", 4, Set.of("field0"), rows);
        for (var row : rows) {
          String key = row.get("field0").toString().split(":")[0];
          db.update("usertable", key, Map.of("field1", new StringByteIterator("wrong")));
        }
        workload.doTransactionScan(db);
        assertThatThrownBy(this::export).hasMessageContaining("[VERIFY], Return=UNEXPECTED_STATE");

        assertThat(db.delete("usertable", first)).isEqualTo(Status.OK);
        assertThat(db.read("usertable", first, null, new HashMap<>())).isEqualTo(Status.NOT_FOUND);
      } finally {
        db.cleanup();
      }
    }
  }

  private YcsbResult export() throws IOException {
    Path log = directory.resolve("measurements");
    try (var exporter = new TextMeasurementsExporter(Files.newOutputStream(log))) {
      Measurements.getMeasurements().exportMeasurements(exporter);
    }
    return YcsbResult.read(log, 0);
  }
}

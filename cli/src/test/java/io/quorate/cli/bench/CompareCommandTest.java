// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import static io.quorate.cli.CommandResult.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.cli.ClassPathJar;
import io.quorate.cli.CommandResult;
import io.quorate.core.port.ObjectStore;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.aws.BucketConfig;
import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvQuery;
import io.quorate.samples.kv.KvResult;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs very short comparisons with real replicas. No assertion depends on their speed. */
@Tag("slow")
@Timeout(300)
public final class CompareCommandTest {
  private static final String KV_MACHINE =
      "--backends raft --machine " + KvStateMachine.class.getName();

  @TempDir private Path directory;

  /** Generates commands for the key-value store. */
  public static final class Puts implements Function<RandomGenerator, byte[]> {
    @Override
    public byte[] apply(RandomGenerator random) {
      return KvCommand.encode(new KvCommand.Put("k" + random.nextInt(10), "v".repeat(500)));
    }
  }

  /** Generates queries for the key-value store. */
  public static final class Gets implements Function<RandomGenerator, byte[]> {
    @Override
    public byte[] apply(RandomGenerator random) {
      return KvQuery.encode(new KvQuery.Get("k1"));
    }
  }

  /** A generator that always throws. */
  public static final class FailingGenerator implements Function<RandomGenerator, byte[]> {
    @Override
    public byte[] apply(RandomGenerator random) {
      throw new IllegalStateException("out of test data");
    }
  }

  /** Opens a {@link Shop}. */
  public static final class Opening implements Iterable<byte[]> {
    @Override
    public Iterator<byte[]> iterator() {
      return IntStream.range(0, Shop.STEPS).mapToObj(step -> new byte[] {(byte) step}).iterator();
    }
  }

  /** Rejects all other commands until it has received those of {@link Opening}, in order. */
  public static final class Shop extends CommandCounter {
    static final int STEPS = 2000;
    private int step;

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      if (step < STEPS && !Arrays.equals(command, new byte[] {(byte) step})) {
        throw new CommandRejected("CLOSED", "the shop is closed");
      }
      step++;
      return command;
    }
  }

  /** Records the directories of the instances that were opened and closed. */
  public static final class OnDisk extends CommandCounter implements AutoCloseable {
    static final Queue<Path> OPENED = new ConcurrentLinkedQueue<>();
    static final Queue<Path> CLOSED = new ConcurrentLinkedQueue<>();
    private final Path directory;

    public OnDisk(Path directory) {
      this.directory = directory;
      OPENED.add(directory);
    }

    @Override
    public void close() {
      CLOSED.add(directory);
    }
  }

  /** Counts its commands. */
  public static class CommandCounter extends EchoStateMachine {
    private long commands;

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      commands++;
      return command;
    }

    @Override
    public byte[] query(byte[] query) {
      return Long.toString(commands).getBytes(StandardCharsets.UTF_8);
    }
  }

  /** Runs a short comparison, and returns assertions on both of its output streams. */
  private AbstractStringAssert<?> compare(int status, String options, Object... more) {
    CommandResult result =
        run(
            "compare --warmup 0s --duration 300ms --clients 4 " + options,
            more,
            "--report",
            directory);
    result.assertExits(status);
    return assertThat(result.out() + result.err());
  }

  private JsonNode results() throws IOException {
    return new ObjectMapper().readTree(directory.resolve("results.json").toFile());
  }

  @ParameterizedTest
  @ValueSource(strings = {"callback", "blocking", "direct"})
  void measuresDataDirectoryAndLeavesItUnchanged(String callers) throws IOException {
    Path data = Files.createDirectory(directory.resolve("my \"disk\""));
    Files.createFile(data.resolve("keep"));
    compare(0, "--backends raft --fault none --rtt zones --callers " + callers, "--data-dir", data)
        .contains("Disk: " + data + " (" + Files.getFileStore(data).type(), "2 ms round trip");
    assertThat(results().at("/options/callers").asText()).isEqualTo(callers);
    assertThat(data.toFile().list()).containsExactly("keep");
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "process"})
  void runsCustomStateMachine(String layout) throws IOException {
    compare(
            0,
            KV_MACHINE + " --verbose --reads 20% --layout " + layout,
            "--commands",
            Puts.class.getName(),
            "--queries",
            Gets.class.getName())
        .contains("checked the order of writes")
        .containsPattern("duplicates +not checked");
    assertThat(results().at("/options/payloadBytes").asInt()).isBetween(500, 550);
    assertThat(results().at("/runs/0/history/checked").asLong()).isPositive();
  }

  @Test
  void givesEachMachineADirectoryAndClosesIt() {
    compare(
        0,
        "--backends raft --fault kill-leader --machine " + OnDisk.class.getName(),
        "--commands",
        Puts.class.getName());

    assertThat(OnDisk.OPENED).hasSizeGreaterThanOrEqualTo(3).doesNotHaveDuplicates();
    assertThat(OnDisk.CLOSED).containsExactlyInAnyOrderElementsOf(OnDisk.OPENED);
    assertThat(OnDisk.OPENED).allSatisfy(each -> assertThat(each).doesNotExist());
  }

  @ParameterizedTest
  @ValueSource(strings = {"callback", "blocking"})
  void rejectionsCompleteAndSetupPreventsThem(String callers) throws IOException {
    String shop =
        "--backends raft --fault none --callers %s --machine %s --commands %s"
            .formatted(callers, Shop.class.getName(), Puts.class.getName());

    compare(0, shop).contains("rejected nearly all calls");
    assertThat(results().at("/runs/0/figures/indeterminate").intValue()).isZero();

    compare(0, shop, "--setup", Opening.class.getName())
        .containsPattern("rejected by the state machine +0\n");

    compare(2, shop, "--setup", Puts.class.getName())
        .contains("does not implement java.lang.Iterable");
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "process"})
  void comparesWithAnotherBuild(String layout) throws IOException {
    Path lib = Files.createDirectories(directory.resolve("build/lib"));
    ClassPathJar.write(lib.resolve("quorate-node.jar"));

    compare(
            0,
            "--backends raft,raft --replicas 1 --fault none --layout " + layout,
            "--build",
            lib.getParent())
        .containsPattern("raft +raft@2 +raft@other\n")
        .containsPattern("history check( +passed){3}");
  }

  @Test
  void overloadOffersLoadWithoutWaitingForResponses() throws IOException {
    run(
            "compare --backends raft --replicas 1 --warmup 1s --duration 1s --clients 4"
                + " --apply-time 10ms --overload 4 --burst 500ms --report",
            directory)
        .assertSucceeds();

    JsonNode burst = results().at("/runs/0/bursts/1");
    assertThat(burst.get("multiple").asInt()).isEqualTo(4);
    assertThat(burst.get("offered").asDouble()).isPositive().isLessThan(4.5);
    assertThat(burst.get("successful").asDouble()).isBetween(0.0, burst.get("offered").asDouble());
    assertThat(results().at("/runs/0/figures/perSecond").asDouble()).isLessThan(120);
    run("report", directory, "--output", directory.resolve("again.html"))
        .assertSucceeds()
        .containsPattern("offered +successful +refused");
  }

  @Test
  void faultMatrixIsSavedAndItsCommandReplaysTheWorstSeed() throws IOException {
    compare(0, "--backends raft --fault none --fault-matrix")
        .contains("Simulated time without a commit");
    JsonNode cell = results().at("/faultMatrix/rows/2/cells/0");
    String replay = cell.get("replay").asText();
    Path page = directory.resolve("again.html");
    run("report", directory, "--output", page).assertSucceeds();
    assertThat(Files.readString(page)).contains("<code>" + replay + "</code>");
    Path trace = directory.resolve("trace.txt");
    String replayed =
        run(replay.replace("./quorate ", "").replace(" trace.txt", ""), trace)
            .assertSucceeds()
            .actual();
    assertThat(replayed.replace(",", "")).contains("(" + cell.get("worstMillis") + ")");
    assertThat(Files.readString(trace)).contains("pause leader");
    run("faults --trace", trace).assertFails(2);
    run("faults --fault flood").assertFails(2);
  }

  @Test
  void dataDirSettingGivesEachRoundAnEmptyDirectory() {
    Path data = directory.resolve("disk");

    compare(0, "--backends raft --replicas 1 --fault none --repeat 2 --set", "data-dir=" + data)
        .contains("Disk: " + data);
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void invalidReportDirectoryFailsBeforeAnyRun() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));

    run("compare --backends raft --report", file)
        .assertFails(2)
        .contains("cannot create directory " + file + ": File exists")
        .doesNotContain("Measuring");
  }

  @Test
  void reportsExceptionOfGenerator() {
    compare(
            1,
            KV_MACHINE + " --reads 100%",
            "--commands",
            Puts.class.getName(),
            "--queries",
            FailingGenerator.class.getName())
        .contains("--queries: ", "out of test data");
  }

  @Test
  void deletesOnlyItsOwnObjects() throws IOException {
    try (S3Endpoint server =
            S3Endpoint.start(S3Endpoint.Options.DIRECTORY_BUCKETS.withBucket("compare"));
        ObjectStore store =
            AwsObjectStore.open(
                BucketConfig.forEndpoint(server.uri(), "compare")
                    .withKeys(new BucketConfig.AccessKeys("test", "test")))) {
      BlockingObjectStoreClient.forBackups(store).put("team/keep", new byte[1]);
      List<String> before = server.objectKeys();
      compare(
          0,
          "--backends s3 --fault none --set s3.credentials=none --set s3.prefix=team --s3 "
              + server.uri());

      assertThat(server.objectKeys()).isEqualTo(before);
      assertThat(results().at("/table/0/everySetting/quorate.s3.max-puts-per-second").asInt())
          .isEqualTo(20);

      compare(1, "--set s3.credentials=none --s3-bucket missing --s3 " + server.uri())
          .contains("cannot use bucket missing")
          .doesNotContain("Measuring");
    }
  }

  @Test
  void unreachableStoreFailsBeforeAnyRun() throws IOException {
    try (Socket reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String url = "http://127.0.0.1:" + reserved.getLocalPort();
      compare(1, "--set s3.credentials=none --s3 " + url)
          .contains("cannot use bucket compare at " + url)
          .containsOnlyOnce("compare at " + url)
          .doesNotContain("Measuring");
    }
  }

  private Path writeConfig() {
    return new LocalCluster(directory, "raft", 1).set("group", "shop").configFile();
  }

  @Test
  void measuresRunningGroupAndDeletesItsKeys() throws IOException {
    Path config = writeConfig();
    try (QuorateNode node =
            QuorateNode.start(QuorateConfig.load(config, NodeId.of("n1")), new KvStateMachine());
        KvClient store = KvClient.open(node.log()).join()) {
      store.put("keep", "me").join();
      compare(0, "--reads 20% --repeat 2 --config", config).doesNotContain("Disk:", "dollars");

      assertThat(store.scan("", "", 10, ReadConsistency.LINEARIZABLE).join().items())
          .extracting(KvResult.Item::key)
          .containsExactly("keep");
      assertThat(results().at("/runs/0/fault").asText()).isEqualTo("none");
      assertThat(results().at("/runs/0/history/checked").asLong()).isPositive();

      compare(2, "--fault kill-leader --config", config);
    }
    compare(1, "--config", config).contains("cannot query group shop");
  }

  @Test
  void rejectsConfigurationWithOutdatedBackend() throws IOException {
    Path config = writeConfig();
    try (QuorateNode node =
        QuorateNode.start(QuorateConfig.load(config, NodeId.of("n1")), new KvStateMachine())) {
      node.log().openSession().join().close();
      run("admin switch-backend --to vsr --yes --timeout 60s --config", config).assertSucceeds();

      compare(1, "--config", config)
          .contains("group shop uses vsr, but the configuration file specifies raft");
    }
  }

  @Test
  void writesNothingToGroupWithAnotherStateMachine() throws IOException {
    Path config = writeConfig();
    try (QuorateNode node =
        QuorateNode.start(QuorateConfig.load(config, NodeId.of("n1")), new CommandCounter())) {
      compare(1, "--config", config).contains("runs the default key-value store");
      assertThat(node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join())
          .asString(StandardCharsets.UTF_8)
          .isEqualTo("0");
    }
  }

  @Test
  void rendersAndComparesReleasedResults() {
    Path saved =
        Path.of(System.getProperty("quorate.root"), "testing/integration/released/b337d15d9");
    Path html = directory.resolve("saved.html");

    run("report --output", html, saved).assertSucceeds().containsPattern("history check +passed");
    run("report --output", html, saved, saved.resolve("results.json")).assertSucceeds();
    assertThat(html).content(StandardCharsets.UTF_8).contains("No contender regressed.");
    // The warm-up, duration and S3 latency are taken from the baseline. Accept exit status 1,
    // because this run may be slower than the baseline.
    CommandResult rerun =
        run(
            "compare --backends raft --replicas 1 --fault none --clients 4 --against",
            saved,
            "--report",
            directory);
    assertThat(rerun.code()).as("%s", rerun).isIn(0, 1);
    assertThat(rerun.out()).contains("regressed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{\"format\": 2}", "{\"format\": 2, \"table\": [{}]}"})
  void rejectsInvalidResults(String content) throws IOException {
    Path file = Files.writeString(directory.resolve("bad.json"), content);
    run("report", file).assertFails(2).contains(file.toString()).doesNotContain("Exception");
  }
}

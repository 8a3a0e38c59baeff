// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static io.quorate.cli.CommandResult.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the message and exit status of usage errors. */
class UsageErrorsTest {
  @TempDir private Path tempDir;

  /** An ellipsis stands for any text. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '`',
      textBlock =
          """
          surve ¦ Unmatched argument at index 0: 'surve'
          serve ¦ Missing required options: '--config=<file>', '--node=<name>'
          serve --config x.conf ¦ Missing required option: '--node=<name>'
          serve --config x.conf --node n1 --prnt-config ¦ Unknown option: '--prnt-config'
          serve --config x.conf --node n1 --set raft.pre-vote ¦ Value for option option '--set' (<key=value>) should be in KEY=VALUE format but was raft.pre-vote
          serve --config nowhere.conf --node n1 ¦ the configuration file nowhere.conf does not exist
          serve --config nowhere.conf --node n/1 ¦ --node: node id "n/1" must be 1 to 64 letters, digits, '.', '-' or '_', and must not begin with '.'
          recover --config x.conf --node n1 ¦ pass --lost-disk to confirm that this replica's data is permanently lost. If its latest files still exist, restore them to the data directory instead
          recover --lost-disk --config x.conf ¦ Missing required option: '--node=<name>'
          recover --lost-disk --config nowhere.conf --node n/1 ¦ --node: node id "n/1" must be 1 to 64 letters, digits, '.', '-' or '_', and must not begin with '.'
          recover --lost-disk --config nowhere.conf --node n1 ¦ the configuration file nowhere.conf does not exist
          kv get a ¦ Missing required argument (specify one of these): (--config=<file> | --connect=<host:port,...>)
          kv get --config a.conf --connect h:1 a ¦ --config=<file>, --connect=<host:port,...> are mutually exclusive (specify only one)
          kv get --connect localhost a ¦ --connect: "localhost" has no port; use host:port
          kv get --connect h:1 --timeout 5 a ¦ Invalid value for option '--timeout': has no unit: must be a duration with a unit, such as 150 ms, was "5"
          kv get --connect h:1 --consistency eventual a ¦ Invalid value for option '--consistency': "eventual" must be one of linearizable, lease, bounded:<ms>, local
          kv get --connect h:1 --consistency bounded:0 a ¦ Invalid value for option '--consistency': "bounded:0" needs a positive number of milliseconds, such as bounded:500
          kv get --connect h:1 ¦ Missing required parameter: '<key>'
          kv put --connect h:1 a ¦ Missing required parameter: '<value>'
          kv cas --connect h:1 a b ¦ Missing required argument (specify one of these): (--expect=<value> | --absent)
          kv incr --connect h:1 a --by one ¦ Invalid value for option '--by': 'one' is not a long
          kv load --connect h:1 ¦ Missing required argument (specify one of these): (<file> | --generate=<n>)
          kv load --connect h:1 nowhere.json ¦ the file nowhere.json does not exist
          kv load --connect h:1 --generate 0 ¦ --generate must be positive, was 0
          kv load --connect h:1 --generate 5 --outstanding 0 ¦ --outstanding must be between 1 and 1024, was 0
          kv load --connect h:1 --generate 5 --value-size 5 ¦ Invalid value for option '--value-size': has no unit: must be a size with a unit, such as 64 MiB, was "5"
          admin transfer ¦ Missing required argument (specify one of these): (--config=<file> | --connect=<host:port,...>)
          s3 probe ¦ Missing required option: '--bucket=<name>'
          s3 probe --bucket b --endpoint 127.0.0.1:9000 ¦ --endpoint: "127.0.0.1:9000" is not a URL such as http://127.0.0.1:9000
          s3 serve --latency slow ¦ Invalid value for option '--latency': expected one of [NONE, STANDARD, EXPRESS] (case-insensitive) but was 'slow'
          s3 serve --port 70000 ¦ --port must be between 0 and 65535, was 70000
          s3 serve --faults rain=1 ¦ --faults: invalid fault: rain=1; use name=value, where name is one of seed, throttled, conflicts, errors, lost, late, late-max-ms, slow-lists
          compare --price no/such ¦ price file no/such does not exist
          compare --price pom.xml ¦ invalid price file pom.xml: error in line 1: Unexpected character ('<' (code 60)). See docs/benchmarking/compare-command.md for the format
          compare --sweep cores=1 ¦ --sweep must be 'clients=', 'replicas=', 'payload=' or 'linger=' followed by comma-separated values, such as 'clients=1,16,64'; was "cores=1"
          compare --sweep clients=1,many ¦ --sweep clients values must be positive integers, was "many"
          compare --sweep replicas=1,3 ¦ --fault kill-leader requires at least 3 replicas. Increase --replicas, or pass '--fault none'
          compare --against no/such ¦ results file no/such does not exist
          compare --against pom.xml ¦ pom.xml is not valid JSON. Pass a results.json written by 'quorate compare'
          compare --peers zab ¦ unknown peer "zab". Use one of: ratis, jraft, aeron, etcd, echo
          compare --set quorate.disk.log=paper ¦ quorate.disk.log must be one of auto, segments, rocksdb, was "paper"
          compare --set raft.pre-vot=false ¦ quorate.raft.pre-vot is not a known key; did you mean quorate.raft.pre-vote?
          compare --backends raft,s3 --set quorate.s3.linger=5 ¦ quorate.s3.linger has no unit: must be a duration with a unit, such as 150 ms, was "5"
          compare --sweep linger=5ms --backends s3 --set s3.puts-in-flight=none ¦ quorate.s3.puts-in-flight must be a whole number between 1 and 16, was "none"
          compare --layout moon ¦ --layout must be local or process, was "moon"
          compare --durability hope ¦ --durability must be fsync or os, was "hope"
          compare --consistency bounded ¦ --consistency must be linearizable, lease, bounded:MILLIS (such as bounded:100) or local, was "bounded"
          compare --fault pause-leader ¦ --fault pause-leader requires each replica to run in its own process. Pass '--layout process'
          compare --fault stall-disk ¦ --fault stall-disk does not apply to the s3 backend, which has no local log. Pass '--backends raft,vsr,paxos' or '--fault s3-503'
          compare --backends raft --peers aeron --fault stall-disk ¦ --fault stall-disk is not supported for aeron, whose disk access cannot be intercepted. Remove --peers
          compare --backends raft --peers jraft --fault partition-leader ¦ --fault partition-leader is not supported for jraft, whose connections cannot be proxied. Use network namespaces or a firewall
          compare --backends raft,s3 --fault s3-503 ¦ --fault s3-503 requires --backends s3 and the embedded object store, and cannot be combined with --peers
          compare --peers ratis --consistency bounded:10 ¦ --consistency bounded:10 is not supported for ratis. Use linearizable reads, or remove --peers
          compare --durability os ¦ --durability os does not apply to the s3 backend, which has no local log. Remove s3 from --backends
          compare --consistency bounded:soon ¦ --consistency must be linearizable, lease, bounded:MILLIS (such as bounded:100) or local, was "bounded:soon"
          compare --fault rain ¦ --fault must be kill-leader, pause-leader, stall-disk, partition-leader, s3-503 or none, was "rain"
          compare --rate 200/m ¦ Invalid value for option '--rate': "200/m" is not a valid rate. Specify the number of calls per second, such as 200/s
          compare --rate -1 ¦ --rate must be between 1 and 10000000 calls per second, was -1
          sim --backend zab ¦ --backend: "zab" cannot be simulated; available: paxos, raft, s3, vsr, all
          sim --seed 5..1 ¦ Invalid value for option '--seed': "5..1" must be a seed such as 7, or a range such as 1..1000
          sim --faults rain --time 1s ¦ --faults: fault family "rain" is unknown; use 'swarm', 'none', or any of [crash, pause, partition, flap, clog, slow, loss, kind, client, disk-stall, disk-error, disk-rot, disk-tail, old-copy, clock, takeover, reset, election, drift, other-group, log-rot, disk-lost, disk-twice, members, move, upgrade]
          sim --scenario nowhere.txt ¦ the scenario nowhere.txt does not exist
          sim --seed x ¦ Invalid value for option '--seed': "x" must be a seed…
          sim --time 0s ¦ --time must be positive…
          sim --time 5 ¦ Invalid value for option '--time': has no unit…
          sim --time -5s ¦ Invalid value for option '--time': cannot be negative…
          sim --scenario x --faults none ¦ --faults cannot be combined with --scenario…
          sim --operator --switch ¦ --switch cannot be combined with --operator…
          sim --switch --features random,-switch ¦ --switch cannot be combined with --features -switch…
          sim --features none,sleep ¦ --features: "none" cannot be combined with other features…
          sim --features random,sleep,-sleep ¦ --features: "sleep" is both selected and excluded…
          sim --operator --faults switch-missed ¦ --faults: the fault family "switch-missed" cannot…
          sim --minimise soon ¦ Invalid value for option '--minimise': must be a duration…
          sim --trace no/such/trace.txt ¦ --trace: the parent directory of no/such/trace.txt is missing…
          sim --trace . ¦ --trace: . is not a writable file…
          sim --jobs 0 ¦ --jobs must be between 1 and 1024, was 0…
          sim --jobs many ¦ Invalid value for option '--jobs': 'many' is not an int…
          sim --nonsense ¦ Unknown option: '--nonsense'…
          compare --rtt far ¦ …--rtt must be 'zones', 'regions' or a duration…
          compare --build src ¦ …has no jars of Quorate…
          compare --rtt 2s ¦ …--rtt must be between 0 and 500 ms…
          compare --rtt 2ms --peers jraft ¦ …Remove --peers…
          compare --data-dir pom.xml ¦ …cannot create files in pom.xml…
          compare --data-dir a --set quorate.data-dir=b ¦ …cannot be combined with --data-dir…
          compare --config a.conf --rtt 2ms ¦ …--rtt cannot be combined with --config…
          compare --machine a.B ¦ …needs both --machine CLASS and --commands CLASS…
          compare --machine a.B --commands a.C ¦ …cannot find class a.B…
          compare --machine a.B --commands a.C --jars no.jar ¦ …cannot find no.jar…
          compare --machine java.lang.Object --commands a.C ¦ …does not implement…
          compare --callers idle ¦ …must be callback, blocking or direct…
          compare --overload 4,2 ¦ …--overload…
          compare --overload NaN ¦ …--overload…
          compare --overload 2 --rate 5 ¦ …--overload…
          compare --burst 1s ¦ …--burst…
          compare --apply-time 1s ¦ …--apply-time…
          --config missing.conf status ¦ …missing.conf does not exist…
          --config=missing.conf admin effects list ¦ …missing.conf does not exist…
          kv --config missing.conf get -- --config ¦ …missing.conf does not exist…
          --config kv status ¦ …file kv does not exist…
          --config a serve --node n1 --config b ¦ …should be specified only once…
          --config a status --config b ¦ …option '--config' should be specified only once…
          kv get k --connect h:1 --connect h:2 ¦ …option '--connect' should be specified only once…
          --config a statsu ¦ …statsu…
          --config a sim ¦ …Unknown option…
          --config ¦ …must be followed by a file and a command…
          --config status ¦ …must be followed by a file and a command…
          kv watch --config a --poll-interval 1s --poll-interval 2s ¦ …should be specified only once…
          help admin missing ¦ …unknown command…
          sim --without luck ¦ …unknown rule "luck"…own-term…seal…
          sim --without seal --backend raft ¦ --without: seal applies only to s3, but --backend is raft
          sim --seed 0..9223372036854775807 ¦ …must be a seed such as 7…
          kv watch --connect 127.0.0.1:1 --count -1 ¦ --count cannot be negative, was -1
          admin inspect ¦ pass either <data-dir> or --config <file>
          admin inspect data --config quorate.conf ¦ pass either <data-dir> or --config <file>
          admin inspect data --json ¦ --json requires --config
          admin inspect no/such ¦ …no/such…
          admin bundle --connect 127.0.0.1:1 --out no/such.zip ¦ --out: the parent directory of no/such.zip does not exist
          """)
  void reportsUsageError(String command, String message) {
    CommandResult run = run(command);

    String pattern = Pattern.quote("quorate: " + message).replace("…", "\\E.*\\Q");
    // Only picocli's own errors are followed by a pointer to the help.
    run.assertFails(2).matches(pattern + "\n((?s).*--help\n)?");
    assertThat(run.out()).isEmpty();
  }

  @Test
  void suggestsCommandForTypo() {
    run("statsu").assertFails(2).contains("status");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "kv ",
        "serve ",
        "status ",
        "admin ",
        "admin transfer ",
        "sim ",
        "admin check ",
        "admin bundle ",
        "s3 ",
        "s3 serve ",
        "s3 probe ",
        "kv load "
      })
  void everyCommandHasHelp(String command) {
    run(command + "--help").assertSucceeds().startsWith("Usage: quorate");
  }

  @Test
  void printsEffectiveConfiguration() throws IOException {
    run(
            "serve --node n1 --print-config --set snapshot.keep=7 --config",
            config(7101),
            "--set=raft.election-timeout=1 s .. 2 s")
        .assertSucceeds()
        .contains("raft.election-timeout = 1 s .. 2 s", "snapshot.keep = 7");
  }

  @Test
  void listsAllConfigurationErrors() throws IOException {
    CommandResult.of("serve", "--config", config(7101), "--node", "n9", "--set", "snapshot.kep=7")
        .assertFails(2)
        .contains("2 problems")
        .contains("node n9 is not one of the members in quorate.members: n1")
        .contains("quorate.snapshot.kep is not a known key; did you mean quorate.snapshot.keep?");
  }

  @Test
  void reportsPortInUse() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      serve(config(taken.getLocalPort()))
          .assertFails(2)
          .contains("127.0.0.1:" + taken.getLocalPort())
          .hasLineCount(1);
    }
  }

  @Test
  void rejectsFileAsDataDirectory() throws IOException {
    Files.writeString(tempDir.resolve("data"), "in the way");

    serve(config(FreePorts.nextPort()))
        .assertFails(2)
        .contains(tempDir.resolve("data").toString())
        .hasLineCount(1);
    assertThat(tempDir.resolve("data")).hasContent("in the way");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"key":"a","value":"b"}\\n{"key":"a" | line 2 is not JSON
          {"key":5,"value":"b"} | line 1 must be an object like {"key":"a","value":"b"}
          {"key":"a","value":"b"}\\n\\n{"key":"a"} | line 3 must be an object like
          [5] | line 1 must be an object like
          {"key":"a","value":"1"}, | line 1 is not JSON
          {"key":"a","value":"1"} and more | line 1 is not JSON
          {"key":"a","value":"1"\\n{"key":"b","value":"2"} | line 2 is not JSON: Unexpected character ('{' (code 123)): was expecting comma to separate Object entries (in the object that starts on line 1)
          {"key":"a","value":"1","key":"b"} | line 1 is ambiguous: Duplicate field 'key'
          {"key":"a","value":{"b":1,"b":2}} | line 1 is ambiguous: Duplicate field 'b'
          {"key":"a","value":"1","ttl":5} | line 1 has the unknown field "ttl"
          {"key":"a","value":"\\ud83d"} | line 1 has an unpaired surrogate
          key,value\\na,1,2 | line 2 has "2" in column 3, which has no name. Quote values
          key,value\\na,1\\nb | line 3 has 1 of the 2 expected cells
          key,value\\na,"1\\n2"\\n\\nb | line 5 has 1 of the 2 expected cells
          key,value\\n,1 | line 2 has a value without a key
          key,value\\na,"1\\n | line 2 has an unclosed quote
          key,value\\na,"1"2 | line 2 has an unclosed quote, or text after a closing quote
          key,value\\na,1\\nkey,value\\nb,2 | line 3 repeats the header
          key,value,note\\na,1,x | line 1 has the unknown column "note"
          key,value,Value\\na,1,2 | line 1 contains the column value twice
          a,1\\nkey,value\\nb,2 | line 1 is neither an object like {"key":"a","value":"b"} nor a table header: "a,1". Start a table with
          greeting=hello | line 1 is neither an object like {"key":"a","value":"b"} nor a table header
          """)
  void validatesFileBeforeLoading(String content, String message) throws IOException {
    Path file = Files.writeString(tempDir.resolve("x.json"), content.replace("\\n", "\n"));

    CommandResult.of("kv", "load", "--connect", "h:1", file)
        .assertFails(2)
        .contains(file + ", " + message);
  }

  @Test
  void reportsUnreachableGroup() throws IOException {
    run("kv get a --timeout 1s --connect", FreePorts.address())
        .assertFails(2)
        .startsWith("quorate: no replica can be reached: ");
  }

  private static CommandResult serve(Path config) {
    return CommandResult.of("serve", "--config", config, "--node", "n1");
  }

  private Path config(int port) {
    return new LocalCluster(tempDir, "raft", 1).set("members.n1", "127.0.0.1:" + port).configFile();
  }
}

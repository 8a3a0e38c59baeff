// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.LogSeal;
import io.quorate.core.lifecycle.DirectoryState.Kind;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.SnapshotRef;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists the startup decision for each combination of directory, configuration and peers. */
class StartupPolicyTest {
  private static final NodeId SELF = NodeId.of("n1");
  private static final UUID LOG = new UUID(0, 7);
  private static final UUID OLD_LOG = new UUID(0, 6);

  /** The answers of the peers, in the order of the tables' columns. */
  private enum Peers {
    SILENT,
    RUNNING,
    SWITCHED
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
# directory | stored   | file | log | silent, running, switched
EMPTY       | n1 n2 n3 | auto | -   | BOOTSTRAP BOOTSTRAP BOOTSTRAP
EMPTY       | -        | join | -   | JOIN JOIN JOIN
NON_MEMBER  | -        | auto | -   | JOIN JOIN JOIN
MEMBER      | n1 n2 n3 | auto | -   | RESUME RESUME RESUME
MEMBER      | n1 n2 n3 | join | -   | RESUME RESUME RESUME
UNTRACKED   | -        | auto | -   | RESUME RESUME RESUME
EMPTY_CACHE | -        | auto | -   | BOOTSTRAP BOOTSTRAP FOLLOW_SWITCH
EMPTY_CACHE | -        | join | -   | BOOTSTRAP BOOTSTRAP FOLLOW_SWITCH
EMPTY_CACHE | -        | auto | ?   | BOOTSTRAP BOOTSTRAP FOLLOW_SWITCH
EMPTY_CACHE | -        | auto | own | RESUME RESUME RESUME
CACHE       | -        | auto | own | RESUME RESUME RESUME
CACHE       | -        | auto | -   | RESUME RESUME RESUME
""")
  void decidesHowADirectoryStarts(
      Kind kind, String stored, String file, String log, String expected) {
    DirectoryState directory = directory(kind, 0, stored);
    StartupConfig config =
        config(directory.usesObjectStore() ? "s3" : "raft").withJoin(file.contains("join"));

    assertThat(outcomes(config, log, policy -> policy.decide(directory))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
# directory | joins | log | unless peers have switched | if they have
EMPTY       | false | -   | UNINITIALIZED     | UNINITIALIZED
EMPTY       | true  | -   | JOIN              | JOIN
MEMBER      | false | -   | RESUME            | RESUME
EMPTY_CACHE | false | -   | UNINITIALIZED     | FOLLOW_SWITCH
EMPTY_CACHE | true  | -   | UNINITIALIZED     | FOLLOW_SWITCH
EMPTY_CACHE | false | ?   | STORE_UNAVAILABLE | FOLLOW_SWITCH
EMPTY_CACHE | false | own | RESUME            | RESUME
""")
  void bootstrapCanBeDisabled(
      Kind kind, boolean joins, String log, String expected, String ifSwitched) {
    DirectoryState directory = directory(kind, 0, "n1 n2 n3");
    StartupConfig config =
        config(directory.usesObjectStore() ? "s3" : "raft")
            .withJoin(joins)
            .withBootstrap(Bootstrap.NEVER);

    assertThat(outcomes(config, log, policy -> policy.decide(directory)))
        .isEqualTo((expected + " ").repeat(2) + ifSwitched);
  }

  @ParameterizedTest
  @CsvSource({"EMPTY, raft", "EMPTY_CACHE, s3"})
  void groupWithAGivenIdNeedsInit(Kind kind, String backend) {
    StartupConfig config = config(backend).withGroupId(GroupIdentity.of(100));

    assertThat(outcomes(config, "-", policy -> policy.decide(directory(kind, 0, "n1"))))
        .startsWith("UNINITIALIZED UNINITIALIZED");
  }

  @Test
  void initOfALogIsRefusedIfTheGroupRuns() {
    String outcomes =
        outcomes(
            config("s3").withBootstrap(Bootstrap.NEVER),
            "-",
            policy -> {
              policy.checkMayInitializeLog();
              return "ok";
            });

    assertThat(outcomes).isEqualTo("ok DUPLICATE_GROUP DUPLICATE_GROUP");
  }

  @ParameterizedTest
  @CsvSource({"EMPTY, JOIN", "NON_MEMBER, JOIN", "MEMBER, RESUME", "EMPTY_CACHE, RESUME"})
  void switchedDirectoryNeverBootstraps(Kind kind, String expected) {
    String outcomes =
        outcomes(config("raft"), "-", policy -> policy.decide(directory(kind, 1, "n1")));

    assertThat(outcomes.split(" ", -1)).containsOnly(expected);
  }

  @Test
  void onlyAMissedSwitchExplainsAnotherBackend() {
    assertThat(outcomes(config("vsr"), "-", policy -> policy.originalBackend("raft", null).name()))
        .isEqualTo("OTHER_BACKEND ".repeat(2) + "raft");
    assertThat(
            outcomes(
                config("vsr"),
                "-",
                policy -> policy.originalBackend("raft", seal(1, "raft", "vsr")).name()))
        .isEqualTo("raft raft raft");
  }

  @Test
  void onlyAMissedSwitchExplainsAMissingBucket() {
    var failure = new IOException("no such bucket");

    assertThat(outcomes(config("s3"), "?", policy -> policy.decideWithoutStore(0, failure)))
        .isEqualTo("STORE_UNAVAILABLE ".repeat(2) + "FOLLOW_SWITCH");
    assertThat(outcomes(config("s3"), "?", policy -> policy.decideWithoutStore(1, failure)))
        .doesNotContain("FOLLOW_SWITCH");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
# directory | generation | stored | voters   | contacts
MEMBER      | 0          | n1 n4  | n1 n4    | n1
UNTRACKED   | 0          | -      | n1 n2 n3 | n1 n2 n3
NON_MEMBER  | 1          | -      | -        | n1 n2 n3
CACHE       | 0          | -      | n1 n2 n3 | n1 n2 n3
CACHE       | 1          | n2 n4  | n1 n2    | n1 n2 n3
""")
  void storedMembersTakePrecedence(
      Kind kind, int generation, String stored, String voters, String contacts) {
    StartupConfig config = config("raft");
    var policy = new StartupPolicy(config, new FakeProbe(config, Peers.SILENT, "-", null));
    DirectoryState directory = directory(kind, generation, stored);

    assertThat(policy.initialVoters(directory)).isEqualTo(names(voters));
    assertThat(policy.contacts(directory)).isEqualTo(names(contacts));
  }

  /** A backend is written as name/prefix@endpoint. A leading "?" is one that the replica missed. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
# backends used | file   | log there | peers' next switch | outcome
raft s3/a       | s3/a   | own       |       | s3/a
raft s3/a       | raft   | -         |       | s3/a
raft s3/a       | vsr    | -         |       | OTHER_HISTORY
raft s3/a       | vsr    | -         | vsr   | s3/a
raft s3/a       | vsr    | -         | paxos | OTHER_HISTORY
raft s3/a       | s3/b   | other     |       | OTHER_HISTORY
raft s3/a       | s3/b   | own       |       | OTHER_HISTORY
raft s3/a       | s3/b   | -         |       | OTHER_HISTORY
raft s3/a       | s3/b   | ?         |       | OTHER_HISTORY
raft s3/a       | s3/b   | -         | s3/b  | s3/a
raft s3/a       | s3/b   | other     | s3/b  | OTHER_HISTORY
raft s3/a       | s3/a@x | own       |       | s3/a@x
raft s3/a       | s3/a@x | -         |       | OTHER_HISTORY
raft s3/a       | s3/a@x | ?         |       | STORE_UNAVAILABLE
s3/a@x s3/a     | s3/a@x | ?         |       | s3/a
s3/a raft       | s3/a   | old       |       | raft
s3/a raft       | s3/a   | ?         |       | raft
s3/a raft       | s3/a@x | -         |       | raft
s3/a raft       | s3/a   | other     |       | OTHER_HISTORY
s3/a raft       | s3/a   | own       | s3/a  | raft
s3/a vsr raft   | s3/a   | -         |       | raft
s3/a vsr raft   | s3/b   | -         |       | OTHER_HISTORY
? vsr raft      | s3/b   | -         |       | raft
? vsr raft      | s3/b   | other     |       | OTHER_HISTORY
""")
  void overridesOnlyABackendThatTheGroupHasLeft(
      String used, String file, String log, @Nullable String next, String expected) {
    List<String> backends = List.of(used.split(" ", -1));
    LogSeal later = next == null ? null : seal(backends.size(), backends.getLast(), next);
    var probe = new FakeProbe(config(file), Peers.SILENT, log, later);

    assertThat(outcome(probe, policy -> policy.switchedBackend(history(backends), null).settings()))
        .isEqualTo(expected);
  }

  @Test
  void onlyASnapshotOfTheCurrentBackendSuppliesTheMembers() {
    StartupConfig config = config("raft");
    var policy = new StartupPolicy(config, new FakeProbe(config, Peers.SILENT, "-", null));
    byte[] voters = Configuration.ofVoters(names("n1 n4")).encode();
    SnapshotRef switched = snapshot(seal(1, "s3", "raft").prependTo(voters));

    assertThat(policy.defaultMembers(1, switched)).isEqualTo(names("n1 n4"));
    assertThat(policy.defaultMembers(2, switched)).isEmpty();
    assertThat(policy.defaultMembers(1, snapshot(new byte[0]))).isEmpty();
  }

  private static SnapshotRef snapshot(byte[] configuration) {
    return new SnapshotRef("s", 1, 1, ChainHash.ROOT, 1, 0, configuration, 0, new byte[32]);
  }

  private static BackendHistory history(List<String> backends) {
    int last = backends.size() - 1;
    LogSeal seal = seal(last, backends.get(last - 1), backends.get(last));
    return last == 1 || backends.get(last - 2).equals("?")
        ? new BackendHistory(seal, seal.successor(), List.of())
        : history(backends.subList(0, last)).after(seal);
  }

  private static String outcomes(
      StartupConfig config, String log, Function<StartupPolicy, Object> decision) {
    List<String> outcomes = new ArrayList<>();
    for (Peers peers : Peers.values()) {
      LogSeal seal = peers == Peers.SWITCHED ? seal(1, "raft", "vsr") : null;
      outcomes.add(outcome(new FakeProbe(config, peers, log, seal), decision));
    }
    return String.join(" ", outcomes);
  }

  private static String outcome(FakeProbe probe, Function<StartupPolicy, Object> decision) {
    try {
      return decision.apply(new StartupPolicy(probe.config, probe)).toString();
    } catch (StartRefusedException e) {
      return e.reason().name();
    }
  }

  private static StartupConfig config(String backend) {
    return new StartupConfig(
        GroupId.of("orders"), SELF, "data", names("n1 n2 n3"), false, spec(backend));
  }

  private static BackendSpec spec(String text) {
    return new BackendSpec(text.split("/", -1)[0], text);
  }

  private static LogSeal seal(int generation, String from, String to) {
    return new LogSeal(generation, LOG, spec(to), Configuration.UNKNOWN, spec(from), OLD_LOG);
  }

  private static DirectoryState directory(Kind kind, int generation, String members) {
    return new DirectoryState(kind, generation, view(0, members));
  }

  private static GroupView view(long slot, String members) {
    return new GroupView(slot, Configuration.ofVoters(names(members)));
  }

  private static List<NodeId> names(String text) {
    return text.equals("-")
        ? List.of()
        : Arrays.stream(text.split(" ", -1)).map(NodeId::of).toList();
  }

  private record FakeProbe(StartupConfig config, Peers peers, String log, @Nullable LogSeal seal)
      implements StartupProbe {
    @Override
    public PeerAnswers queryPeers() {
      return new PeerAnswers(peers == Peers.SILENT ? List.of() : config.peers(), seal);
    }

    @Override
    public boolean namesStoreOf(BackendSpec backend) {
      return locate(backend) == Location.SAME;
    }

    @Override
    public RemoteLog findConfiguredLog() {
      return switch (log) {
        case "own" -> new RemoteLog(LOG, null);
        case "old" -> new RemoteLog(OLD_LOG, null);
        case "other" -> new RemoteLog(new UUID(0, 8), null);
        case "?" -> new RemoteLog(null, "connection refused");
        default -> new RemoteLog(null, null);
      };
    }

    @Override
    public Location locate(BackendSpec backend) {
      if (backend.equals(config.backend())) {
        return Location.SAME;
      }
      return backend
              .settings()
              .replace("@x", "")
              .equals(config.backend().settings().replace("@x", ""))
          ? Location.OTHER_ENDPOINT
          : Location.OTHER;
    }

    @Override
    public BackendSpec settingsOf(String backend) {
      return spec(backend);
    }
  }
}

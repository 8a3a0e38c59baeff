// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.statemachine.StateMachineNames;
import io.quorate.core.apply.MachineDescription;
import io.quorate.core.log.Entry;
import io.quorate.core.port.SmallFile;
import io.quorate.core.verify.ResultHashCheckpoint;
import io.quorate.node.client.AdminRequest;
import io.quorate.node.client.Waits;
import io.quorate.node.plugin.StartException;
import io.quorate.node.replica.StateMachineNameFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a result mismatch in favor of one replica, when the states cannot be shown to be equal.
 *
 * @param running whether the replica was running and suspended, rather than stopped
 * @param index the last command whose result was accepted
 * @hidden
 */
public record ResultAcceptance(boolean running, long index) {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /**
   * Accepts the results of the next replay if the replica is stopped and its data directory is on
   * this machine. Otherwise asks the running replica to keep its state.
   */
  public static ResultAcceptance run(QuorateConfig config) throws IOException {
    ReplicaPlugins plugins = ReplicaPlugins.of(config);
    if (!StoppedReplica.exists(config, plugins)) {
      return acceptState(config);
    }
    try (StoppedReplica replica = StoppedReplica.open(config, plugins)) {
      SmallFile file = replica.files().results();
      byte[] bytes = file == null ? null : file.read();
      ResultHashCheckpoint saved = bytes == null ? null : ResultHashCheckpoint.decode(bytes);
      if (file == null || saved == null) {
        throw new IOException(
            config.node() + " has no saved results to replace. Start the replica");
      }
      file.replace(saved.acceptingAll().encode());
      return new ResultAcceptance(false, saved.end().index());
    } catch (StartException e) {
      if (StoppedReplica.lockOf(e) != null) {
        return acceptState(config);
      }
      throw e;
    }
  }

  /**
   * Corrects the name of the state machine that a stopped replica has recorded, and returns the old
   * one.
   */
  public static String acceptName(QuorateConfig config, String name) throws IOException {
    ReplicaPlugins plugins = ReplicaPlugins.of(config);
    StoppedReplica.requireExists(config, plugins);
    String logged = loggedName(config, plugins);
    if (logged != null && !StateMachineNames.matches(logged, name)) {
      throw new IOException(
          "the name cannot be changed to "
              + name
              + ", because the log belongs to "
              + logged
              + " and the replica would halt. "
              + StateMachineNames.mismatchAdvice(logged));
    }
    try (StoppedReplica replica = StoppedReplica.open(config, plugins)) {
      SmallFile file = replica.files().stateMachineName();
      if (file == null || !replica.files().snapshots().found().isEmpty()) {
        throw new IOException(
            "the name cannot be changed, because snapshots record it. Override StateMachine.name()"
                + " instead");
      }
      String old = StateMachineNameFile.decode(file.read());
      file.replace(StateMachineNameFile.encode(name));
      return old;
    }
  }

  /** Returns the first name in the log, which is the one that replicas keep, or null. */
  private static @Nullable String loggedName(QuorateConfig config, ReplicaPlugins plugins) {
    List<String> names = new ArrayList<>();
    Consumer<Entry> reader =
        entry -> MachineDescription.in(entry).forEach(found -> names.add(found.name()));
    if (BackendSettingsFile.readRecord(plugins.storage(), config.dataDirectory()) != null) {
      return null; // A switch leaves a snapshot, which has the name.
    }
    var _ =
        QuorateStorage.sharedLog(config)
            .map(bucket -> bucket.read(config.group(), reader))
            .orElseGet(() -> plugins.storage().readLog(config.dataDirectory(), reader));
    return names.isEmpty() ? null : names.getFirst();
  }

  private static ResultAcceptance acceptState(QuorateConfig config) throws IOException {
    try (QuorateClient client = QuorateClient.connect(config.groupConfig())) {
      client.findMembers(TIMEOUT);
      var index = AdminRequest.ACCEPT_STATE.sendTo(client.gateway(config.node()));
      return new ResultAcceptance(true, Waits.on(index, TIMEOUT));
    } catch (ExecutionException e) {
      throw new IOException(
          "cannot accept the state of " + config.node() + ": " + Waits.cause(e).getMessage(), e);
    }
  }
}

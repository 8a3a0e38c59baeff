// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupView;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Queries whichever machines answer at the addresses in a configuration file. */
record MachineProbe(DataCenter site, Machine machine, ConfigFile file) implements StartupProbe {
  @Override
  public PeerAnswers queryPeers() {
    SortedMap<NodeId, List<NodeId>> members = new TreeMap<>();
    responding()
        .forEach((name, peer) -> {
          DialingTransport transport = peer.process().transport();
          members.put(
              name, transport == null ? peer.file().names() : transport.advertisedMembers());
        });
    BackendSwitchStatus latest = latestSwitch();
    return new PeerAnswers(members, latest == null ? null : latest.seal());
  }

  /** Returns the status of the peer with the latest backend, or null if none reports a switch. */
  @Nullable BackendSwitchStatus latestSwitch() {
    return BackendSwitchStatus.latestSwitch(
        responding().values().stream().map(Machine::status).toList());
  }

  @Override
  public SortedMap<NodeId, GroupView> queryViews(List<NodeId> peers) {
    SortedMap<NodeId, GroupView> views = new TreeMap<>();
    responding()
        .forEach((name, peer) ->
            peer.gateway()
                .ask(
                    Gateway.Subject.MEMBERS,
                    new byte[0],
                    new ResultSink(view -> views.put(name, GroupView.decode(view))),
                    0));
    views.keySet().retainAll(peers);
    return views;
  }

  private SortedMap<NodeId, Machine> responding() {
    SortedMap<NodeId, Machine> peers = new TreeMap<>();
    file.members()
        .forEach((name, address) -> {
          Machine peer = machine.reach(address);
          if (peer != null && !name.equals(machine.name())) {
            peers.put(name, peer);
          }
        });
    return peers;
  }

  @Override
  public RemoteLog findConfiguredLog() {
    RemoteLogManager log = site.remoteLog(file.backend());
    try {
      return new RemoteLog(log == null ? null : log.id(), null);
    } catch (IOException e) {
      return new RemoteLog(null, e.getMessage());
    }
  }

  @Override
  public Location locate(BackendSpec backend) {
    return backend.equals(file.backend()) ? Location.SAME : Location.OTHER;
  }

  @Override
  public BackendSpec settingsOf(String backend) {
    return new BackendSpec(backend, "");
  }
}

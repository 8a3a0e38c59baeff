// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.RemoteLogManager.LogState;
import io.quorate.node.client.Waits;
import io.quorate.node.config.Endpoint;
import io.quorate.node.settings.ConfigSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Destroys a group. See {@link QuorateHost#destroy}.
 *
 * @param destroyed the other members that have deleted their files
 * @param remaining the other members that may still have their files, each with the reason
 * @hidden
 */
public record GroupDestruction(List<NodeId> destroyed, SortedMap<NodeId, String> remaining) {
  /**
   * Loads a configuration. With an object store it needs no members, because they register there.
   *
   * @param node the replica for {@link #ofReplica}, or null for {@link #ofGroup}
   */
  public static QuorateConfig load(
      Path file, @Nullable NodeId node, Map<String, String> overrides) {
    return new ConfigReader(ConfigSource.read(file, overrides)).readWithoutAddress(node);
  }

  /** Lets the user confirm a deletion before it starts. */
  public interface Confirmation {
    /** Throws to cancel. The id is unknown if no replica can report it. */
    void require(GroupIdentity id) throws IOException;
  }

  /** Destroys the group that runs at the configured addresses, or else the configured bucket's. */
  public static GroupDestruction ofGroup(QuorateConfig config, Confirmation confirmation)
      throws IOException {
    GroupConfig group = config.groupConfig();
    ReplicaPlugins plugins = ReplicaPlugins.of(config);
    try (var sender = new DestroyRequestSender(group, plugins.network(), null)) {
      RemoteLogManager location = plugins.remoteLog(config);
      Set<GroupIdentity> ids = sender.probe(group.members());
      if (ids.isEmpty() && location != null) {
        ids = probeRegistered(config, location, sender);
      }
      if (!ids.isEmpty()) {
        GroupIdentity id = choose(ids, config, location, sender);
        confirmation.require(id);
        GroupDestruction result = sender.destroy(GroupHistory.of(id));
        if (result.destroyed.isEmpty()) {
          throw new IOException(
              "no member has confirmed the deletion: "
                  + result.remaining
                  + ". Fix the cause, and run the command again");
        }
        return result.withLocalDirectories(config, plugins);
      }
      GroupDestruction result = sender.destroy(GroupHistory.UNKNOWN);
      LogState log = location == null ? null : location.state();
      if (location == null
          || log == null
          || (log.retired()
              && !Objects.requireNonNull(plugins.log()).occupant(group.group()).isEmpty())) {
        throw new IOException(
            "no member of group "
                + group.group()
                + " is running. To delete a stopped replica, run this command on its machine with"
                + " --node");
      }
      if (group.id().isKnown() && !group.id().equals(log.retiredBy())) {
        throw new IOException(
            "nothing was deleted, because no member is running that could confirm group id "
                + group.id()
                + ". Start one, or omit group-id to destroy the group in the configured bucket");
      }
      var switches = new PendingSwitches(config, plugins);
      List<LogSeal> seals = location.findSeals(log.id());
      switches.requireOwn(seals);
      confirmation.require(GroupIdentity.UNKNOWN);
      switches.destroyTargets(seals, GroupIdentity.UNKNOWN);
      location.destroy(log.id(), GroupIdentity.UNKNOWN);
      return result.withLocalDirectories(config, plugins);
    }
  }

  /**
   * Adds the replicas that still have files in the configured directory. The group does not know an
   * S3 replica that was stopped, but that replica has kept its snapshots.
   */
  private GroupDestruction withLocalDirectories(QuorateConfig config, ReplicaPlugins plugins)
      throws IOException {
    Path parent = config.dataDirectory().toAbsolutePath().getParent();
    if (parent == null || !Files.isDirectory(parent)) {
      return this;
    }
    SortedMap<NodeId, String> all = new TreeMap<>(remaining);
    try (DirectoryStream<Path> directories = Files.newDirectoryStream(parent, Files::isDirectory)) {
      for (Path directory : directories) {
        try {
          if (plugins.storage().storedBackend(directory) != null) {
            NodeId node = NodeId.of(String.valueOf(directory.getFileName()));
            all.putIfAbsent(node, "they are in " + directory);
          }
        } catch (StorageFault | IllegalArgumentException e) {
          throw new IOException(
              directory + " may still have the group's files. Check it, and delete it yourself", e);
        }
      }
    }
    return new GroupDestruction(destroyed, all);
  }

  /** Contacts the replicas that have registered in the store, and returns their group ids. */
  private static Set<GroupIdentity> probeRegistered(
      QuorateConfig config, RemoteLogManager location, DestroyRequestSender sender)
      throws IOException {
    LogState log = location.state();
    if (log == null) {
      return Set.of();
    }
    Map<NodeId, Endpoint> registered = new TreeMap<>();
    location
        .registeredAddresses(log.id())
        .forEach((node, address) -> registered.put(node, Endpoint.parse(address)));
    Set<GroupIdentity> ids = sender.probe(registered);
    // The copy of a bucket has the registrations of the original's replicas.
    if (!ids.isEmpty()
        && !ids.contains(log.retiredBy())
        && !sender.findUserOf(BackendSpecs.of(config)).isKnown()) {
      throw new IOException(
          "nothing was deleted, because no replica that is registered in the bucket confirms that"
              + " it uses that bucket. If the bucket is a copy, delete its objects yourself."
              + " Otherwise list the replicas in quorate.members");
    }
    return ids;
  }

  /** Destroys the group to which a stopped replica on this machine belongs. */
  public static GroupDestruction ofReplica(QuorateConfig config, Confirmation confirmation)
      throws IOException {
    return ofReplica(config, ReplicaPlugins.of(config), confirmation);
  }

  static GroupDestruction ofReplica(
      QuorateConfig config, ReplicaPlugins plugins, Confirmation confirmation) throws IOException {
    var eraser = new ReplicaEraser(config, plugins);
    if (eraser.isPartlyErased()) {
      confirmation.require(GroupIdentity.UNKNOWN);
      eraser.erase(GroupIdentity.UNKNOWN);
      return new GroupDestruction(List.of(), new TreeMap<>());
    }
    StoppedReplica.requireExists(config, plugins);
    try (var sender =
        new DestroyRequestSender(config.groupConfig(), plugins.network(), config.node())) {
      Set<GroupIdentity> ids = sender.probe(config.members());
      ReplicaEraser.Owner owner = eraser.findOwner();
      GroupIdentity id = owner.history().id();
      if (!id.isKnown() && owner.isLogLive()) {
        RemoteLogManager location = plugins.remoteLog(config);
        if (ids.isEmpty() && location != null) {
          ids = probeRegistered(config, location, sender);
        }
        id = sender.findUserOf(BackendSpecs.of(config));
      } else if (!id.isKnown() && !owner.hasLog()) {
        RemoteLogManager location = plugins.remoteLog(config);
        if (!ids.isEmpty() || (location != null && location.id() != null)) {
          throw ReplicaEraser.refusal(
              config.node()
                  + " has never been part of the existing group. Use another member, or start this"
                  + " one and wait until it is ready");
        }
      }
      if (sender.isSelfRunning(id)) {
        throw ReplicaEraser.refusal(config.node() + " is running with another data directory");
      }
      GroupIdentity given = config.groupConfig().id();
      if (given.conflictsWith(id)) {
        throw ReplicaEraser.refusal(
            "%s has group id %s, but group-id is %s".formatted(config.node(), id, given));
      }
      confirmation.require(id);
      GroupDestruction result = sender.destroy(new GroupHistory(id, owner.history().ancestors()));
      eraser.erase(id);
      return result;
    }
  }

  /** Waits briefly for a replica that has just started. Returns true if it knows its group id. */
  static boolean awaitGroupId(QuorateNode node) throws InterruptedIOException {
    for (int poll = 0;
        poll < DestroyRequestSender.ID_POLLS_MAX
            && !node.groupId().isKnown()
            && node.failure().isEmpty();
        poll++) {
      Waits.pause(DestroyRequestSender.ID_POLL_INTERVAL);
    }
    return node.groupId().isKnown();
  }

  /** Destroys the group of a running replica that knows its group id. */
  static GroupDestruction ofNode(QuorateNode node) throws IOException {
    NodeDestroyer local = node.destroyer();
    QuorateConfig config = node.config();
    if (local.isDone()) {
      return new GroupDestruction(List.of(), new TreeMap<>());
    }
    var _ = local.eraser().tombstoneFile();
    try (var sender =
        new DestroyRequestSender(
            config.groupConfig(), local.eraser().plugins().network(), config.node())) {
      sender.probe(node.peerAddresses());
      GroupDestruction result = sender.destroy(node.history());
      local.destroy(node.groupId());
      return result;
    }
  }

  /** Returns the group that the user means. A single address may have passed to another one. */
  private static GroupIdentity choose(
      Set<GroupIdentity> running,
      QuorateConfig config,
      @Nullable RemoteLogManager location,
      DestroyRequestSender sender)
      throws IOException {
    GroupIdentity given = config.groupConfig().id();
    GroupIdentity meant = given;
    String problem = "no running member has group id " + given;
    if (!given.isKnown() && location == null) {
      meant = sender.findMajority();
      problem = "no group has a majority of the configured members";
    } else if (!given.isKnown() && location != null) {
      meant = sender.findUserOf(BackendSpecs.of(config), sender.findMajority());
      meant = meant.isKnown() ? meant : formerUserOf(location);
      problem = "no running member confirms that it uses the configured bucket";
    }
    if (running.contains(meant)) {
      return meant;
    }
    sender.requireNoRefusal();
    throw new IOException(
        ("nothing was deleted, because %s. The running members are %s. To destroy one of their"
                + " groups, pass its id with --group-id. To destroy the group of a stopped replica,"
                + " run this command on its machine with --node")
            .formatted(problem, sender.describeRunning()));
  }

  /** Returns the group that has switched away from a bucket, if the bucket still shows it. */
  private static GroupIdentity formerUserOf(RemoteLogManager location) {
    try {
      LogState log = location.state();
      return log == null ? GroupIdentity.UNKNOWN : log.retiredBy();
    } catch (IOException e) {
      return GroupIdentity.UNKNOWN; // The bucket may have been deleted since.
    }
  }
}

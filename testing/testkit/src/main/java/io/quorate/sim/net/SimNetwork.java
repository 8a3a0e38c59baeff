// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

import io.quorate.api.NodeId;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** All links between replicas, and between clients and replicas. */
public final class SimNetwork {

  /** Receives the frames for a replica, whether or not it is still running. */
  public interface Inbound {
    /** Called for each arriving frame, in sending order unless the link is unordered. */
    void arrive(NodeId from, Frame frame);
  }

  /** Inspects each frame between replicas just before delivery, and may hold it back. */
  public interface Interceptor {
    /**
     * Returns true to hold the frame back. The interceptor then passes it to {@link
     * SimNetwork#deliver} later.
     */
    boolean tryHold(NodeId from, NodeId to, Frame frame);
  }

  /**
   * A batch of messages that are sent together.
   *
   * @param names the protocol's names of the messages
   * @param shown the decoded messages, for traces only
   * @param clock the encoded clock reading in front of the messages, which is not traced
   * @param sender the sending transport, or null to skip the handshake
   */
  public record Frame(
      List<WireMessage> messages,
      List<String> names,
      List<Object> shown,
      @Nullable WireMessage clock,
      @Nullable SimTransport sender) {
    /** Creates a frame that needs no handshake. */
    public Frame(List<WireMessage> messages, List<String> names, List<Object> shown) {
      this(messages, names, shown, null, null);
    }
  }

  private static final long UNTRACED_NANOS = 100_000;

  private final World world;
  private final SimRandom untracedRandom;
  private final BiFunction<String, String, LinkProfile> profiles;
  private final TreeMap<String, Link> links = new TreeMap<>();
  private final Map<String, Map<String, Link>> linksBySender = new HashMap<>();
  private final Map<NodeId, Inbound> inbounds = new HashMap<>();

  private final Set<String> namesSeen = new LinkedHashSet<>();

  private @Nullable Interceptor interceptor;
  private long sent;
  private long lost;

  /**
   * Creates a network without faults.
   *
   * @param profiles returns the baseline behavior of the link between two endpoints
   */
  public SimNetwork(World world, BiFunction<String, String, LinkProfile> profiles) {
    this.world = world;
    this.untracedRandom = world.random("net/untraced");
    this.profiles = profiles;
  }

  /** Registers the receiver of a replica's frames. */
  public void attach(NodeId node, Inbound inbound) {
    inbounds.put(node, inbound);
  }

  /** Sets the interceptor, replacing any previous one. Pass null to remove it. */
  public void intercept(@Nullable Interceptor other) {
    interceptor = other;
  }

  /** Returns the link from one endpoint to another, creating it if necessary. */
  public Link link(String from, String to) {
    Map<String, Link> outgoing = linksBySender.computeIfAbsent(from, _ -> new HashMap<>());
    Link link = outgoing.get(to);
    if (link == null) {
      String name = from + ">" + to;
      link = new Link(world, world.random("net/" + name), profiles.apply(from, to));
      links.put(name, link);
      outgoing.put(to, link);
    }
    return link;
  }

  /** Returns true if the link in this direction is cut. */
  public boolean isCut(String from, String to) {
    Link link = linksBySender.getOrDefault(from, Map.of()).get(to);
    return link != null && link.isCut();
  }

  /** Lists the links that deliver nothing, such as {@code "cut n1>n2"} or {@code "clog n2>n3"}. */
  public List<String> blockedLinks() {
    List<String> blocked = new ArrayList<>();
    links.forEach((name, link) -> {
      if (link.isCut() || link.isClogged()) {
        blocked.add((link.isCut() ? "cut " : "clog ") + name);
      }
    });
    return blocked;
  }

  /** Ends all faults on the links created so far. */
  public void heal() {
    links.values().forEach(Link::heal);
  }

  /** Returns the message names that traces show, in order of first use. */
  public List<String> namesSeen() {
    return new ArrayList<>(namesSeen);
  }

  /** Returns the number of messages sent between replicas. */
  public long sent() {
    return sent;
  }

  /** Returns the number of dropped messages. */
  public long lost() {
    return lost;
  }

  /**
   * Returns true if the link is congested, in which case heartbeats are sent ahead of queued
   * messages.
   */
  boolean isCongested(NodeId from, NodeId to) {
    return link(from.value(), to.value()).isCongested();
  }

  /** Sends a frame from one replica to another. */
  void send(NodeId from, NodeId to, Frame frame) {
    send(from, to, frame, false);
  }

  /**
   * Sends a frame from one replica to another.
   *
   * @param ahead whether the frame may overtake earlier frames
   */
  void send(NodeId from, NodeId to, Frame frame, boolean ahead) {
    Link link = link(from.value(), to.value());
    int survivors = link.deliveredCount(frame.messages().size());
    List<Integer> deliveredIndexes = new ArrayList<>(survivors);
    for (int i = 0; i < frame.messages().size(); i++) {
      String name = frame.names().get(i);
      namesSeen.add(name);
      sent++;
      long lateNanos = link.nextExtraDelayNanos();
      boolean dropped = link.shouldDrop(name);
      boolean passes = i < survivors && !dropped && lateNanos != Link.LOST;
      TraceKind kind = passes ? TraceKind.SEND : TraceKind.DROP;
      long digest = digest(frame.messages().get(i));
      world.trace(kind, from.value(), to.value(), frame.shown().get(i), digest);
      if (passes && lateNanos > 0) {
        Frame singleMessage = selectMessages(frame, List.of(i));
        long sizeBytes = frame.messages().get(i).sizeBytes();
        link.sendUnordered(sizeBytes, lateNanos, () -> arrive(from, to, singleMessage));
      } else if (passes) {
        deliveredIndexes.add(i);
      } else {
        lost++;
      }
    }
    if (deliveredIndexes.isEmpty()) {
      return;
    }
    Frame arriving =
        deliveredIndexes.size() == frame.messages().size()
            ? frame
            : selectMessages(frame, deliveredIndexes);
    long sizeBytes = arriving.messages().stream().mapToLong(WireMessage::sizeBytes).sum();
    if (ahead) {
      link.sendUnordered(sizeBytes, 0, () -> arrive(from, to, arriving));
    } else {
      link.send(sizeBytes, () -> arrive(from, to, arriving));
    }
    if (link.shouldDuplicate()) {
      world.coverage().hit("net.duplicated");
      link.sendDuplicate(sizeBytes, () -> arrive(from, to, arriving));
    }
  }

  /**
   * Sends a frame that carries runtime messages rather than protocol messages. Partitions, delays
   * and reordering apply to it. It is excluded from traces, message counts and scripted faults,
   * which cover only protocol messages.
   */
  void sendUntraced(NodeId from, NodeId to, Frame frame) {
    world.coverage().hit("net.untraced message");
    Inbound inbound = inbounds.get(to);
    if (inbound != null && !link(from.value(), to.value()).isCut()) {
      world.after(
          UNTRACED_NANOS + untracedRandom.exponential(UNTRACED_NANOS),
          () -> inbound.arrive(from, frame));
    }
  }

  /**
   * Sends a client request or its response. It arrives at most once.
   *
   * @return false if it was dropped
   */
  public boolean carry(String from, String to, long sizeBytes, Runnable arrival) {
    Link link = link(from, to);
    if (link.deliveredCount(1) == 0) {
      return false;
    }
    link.send(sizeBytes, arrival);
    return true;
  }

  private void arrive(NodeId from, NodeId to, Frame frame) {
    if (interceptor == null || !interceptor.tryHold(from, to, frame)) {
      deliver(from, to, frame);
    }
  }

  /** Hands a frame to its receiver now, bypassing the interceptor. */
  public void deliver(NodeId from, NodeId to, Frame frame) {
    Inbound inbound = inbounds.get(to);
    if (inbound != null) {

      inbound.arrive(from, frame);
    }
  }

  private static Frame selectMessages(Frame frame, List<Integer> deliveredIndexes) {
    List<WireMessage> messages = new ArrayList<>(deliveredIndexes.size());
    List<String> names = new ArrayList<>(deliveredIndexes.size());
    List<Object> shown = new ArrayList<>(deliveredIndexes.size());
    for (int i : deliveredIndexes) {
      messages.add(frame.messages().get(i));
      names.add(frame.names().get(i));
      shown.add(frame.shown().get(i));
    }
    return new Frame(messages, names, shown, frame.clock(), frame.sender());
  }

  private static long digest(WireMessage message) {
    CRC32C crc = new CRC32C();
    crc.update(message.head());
    for (byte[] attachment : message.attachments()) {
      crc.update(attachment);
    }
    return crc.getValue();
  }
}

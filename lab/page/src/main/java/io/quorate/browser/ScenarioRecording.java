// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.sim.rule.Rule;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A recording of a scenario's events and of the replica states after each event. It lets the lab
 * jump to any point in time.
 */
public final class ScenarioRecording {
  /**
   * The state of a replica starting at a given time. {@code events} is the number of events
   * recorded before this frame.
   */
  private record ReplicaFrame(long nanos, int events, ReplicaView replica) {}

  private record BucketFrame(long nanos, int events, List<String> keys) {}

  private final ScenarioPlayer player;
  private final @Nullable Rule without;
  private final List<ExplainedEvent> events = new ArrayList<>();
  private final List<ReplicaFrame> frames = new ArrayList<>();
  private final List<BucketFrame> buckets = new ArrayList<>();
  private final TreeMap<Long, String> leaders = new TreeMap<>();
  private final TreeMap<String, ReplicaView> currentViews = new TreeMap<>();
  private final ValueHistory timers = new ValueHistory();
  private final ValueHistory outages = new ValueHistory();
  private final StallDiagnostics explainer;
  private List<String> keys = List.of();

  private ScenarioRecording(ScenarioPlayer player, @Nullable Rule without) {
    this.player = player;
    this.without = without;
    this.explainer = new StallDiagnostics(player, events::add);
  }

  /**
   * Runs a script until it ends or a check fails.
   *
   * @throws IllegalArgumentException if the script is invalid
   */
  public static ScenarioRecording of(String protocol, String script) {
    Rule without = Lesson.parse(script).disableRule(protocol);
    ScenarioRecording recording =
        new ScenarioRecording(new ScenarioPlayer(protocol, script), without);
    recording.leaders.put(0L, "");
    recording.capture();
    while (recording.player.step()) {
      recording.capture();
    }
    recording.capture();
    return recording;
  }

  private void capture() {
    boolean stored = false;
    for (TraceLine line : player.newTraceLines()) {
      String peer = line.peer();
      ExplainedEvent event =
          new ExplainedEvent(
              line.nanos(),
              line.kind().word(),
              line.at(),
              peer == null ? "" : peer,
              describe(line),
              without != null && line.kind() == TraceKind.VIOLATION
                  ? without.whyItBroke()
                  : EventDescriptions.describe(player.protocol(), line));
      events.add(event);
      explainer.onEvent(event);
      stored |= line.at().equals("store") && !event.what().contains(" get ");
    }
    events.addAll(player.newSessionEvents());
    for (ReplicaView replica : player.replicas()) {
      if (!Objects.equals(currentViews.put(replica.name(), replica), replica)) {
        frames.add(new ReplicaFrame(player.nowNanos(), events.size(), replica));
      }
      timers.record(player.nowNanos(), replica.name(), player.timerNanos(replica));
    }
    outages.record(player.nowNanos(), "group", player.outages());
    String leader = player.leader();
    if (!leader.equals(leaders.lastEntry().getValue())) {
      leaders.put(player.nowNanos(), leader);
    }
    List<String> currentKeys = stored ? player.bucketKeys() : keys;
    if (!Objects.equals(currentKeys, keys)) {
      keys = currentKeys;
      buckets.add(new BucketFrame(player.nowNanos(), events.size(), keys));
    }
    explainer.inspect(currentViews.values());
  }

  private static String describe(TraceLine line) {
    String what = line.what().toString();
    return switch (line.kind()) {
      case CALL, REPLY -> formatClientValues(what);
      case VIOLATION -> Rule.plain(what);
      default -> what;
    };
  }

  /** Formats values that encode a client ID and a sequence number, for example as {@code c1.5}. */
  private static String formatClientValues(String what) {
    StringBuilder text = new StringBuilder();
    int at = 0;
    while (at < what.length()) {
      int end = at;
      while (end < what.length() && Character.isDigit(what.charAt(end))) {
        end++;
      }
      if (end - at >= 10 && end - at <= 13) {
        long value = Long.parseLong(what.substring(at, end));
        long client = value >>> 32 < 256 ? value >>> 32 : value >>> 40;
        text.append('c').append(client).append('.').append(value & 0xffffffffL);
      } else {
        text.append(what, at, Math.max(end, at + 1));
      }
      at = Math.max(end, at + 1);
    }
    return text.toString();
  }

  /** Returns the name of the protocol. */
  public String protocol() {
    return player.protocol();
  }

  /** Returns the recorded events in order. */
  public List<ExplainedEvent> events() {
    return Collections.unmodifiableList(events);
  }

  /** Returns the failure message, or null if no check has failed. */
  public @Nullable String failure() {
    return player.failure();
  }

  /** Returns a replica's state at the given time, or null if the replica did not exist. */
  public @Nullable ReplicaView replicaAt(String name, long nanos) {
    ReplicaView found = null;
    for (ReplicaFrame frame : frames) {
      if (frame.nanos() > nanos) {
        break;
      }
      if (frame.replica().name().equals(name)) {
        found = frame.replica();
      }
    }
    return found;
  }

  /** Returns the label of an entry, such as {@code x=1}. */
  String label(long epoch, long slot) {
    return player.labels().byPosition().getOrDefault(epoch + "/" + slot, "");
  }

  /** Returns true if a client request succeeded during the interval. */
  boolean hasSuccessfulRequest(long fromNanos, long untilNanos) {
    return events.stream()
        .filter(each -> each.nanos() > fromNanos && each.nanos() <= untilNanos)
        .anyMatch(each -> each.kind().equals("reply") && each.what().contains(" at index "));
  }

  /** Returns the names of all replicas. */
  public List<String> replicas() {
    return List.copyOf(currentViews.keySet());
  }

  /** Returns true if the replica discarded log entries during the interval. */
  public boolean losesEntries(String name, long fromNanos, long untilNanos) {
    ReplicaView before = replicaAt(name, fromNanos);
    for (ReplicaFrame frame : frames) {
      ReplicaView after = frame.replica();
      if (before != null
          && after.name().equals(name)
          && frame.nanos() > fromNanos
          && frame.nanos() <= untilNanos) {
        for (long slot = Math.max(before.first(), after.first());
            slot <= before.lastSlot();
            slot++) {
          if (after.epochAt(slot) != before.epochAt(slot)) {
            return true;
          }
        }
        before = after;
      }
    }
    return false;
  }

  /** Returns the leader at the given time, or an empty string if there was none. */
  public String leaderAt(long nanos) {
    return leaders.floorEntry(Math.max(0, nanos)).getValue();
  }

  /** Returns the first event of the given kind in the interval, or null if there is none. */
  public @Nullable ExplainedEvent first(String kind, long fromNanos, long untilNanos) {
    return events.stream()
        .filter(each -> each.kind().equals(kind))
        .filter(each -> each.nanos() > fromNanos && each.nanos() <= untilNanos)
        .findFirst()
        .orElse(null);
  }

  /**
   * Counts events of the given kind in the interval. An object store request is counted only once,
   * when it is sent. Commit markers are not counted, because they are not synced.
   */
  public long count(String kind, long fromNanos, long untilNanos) {
    return events.stream()
        .filter(each -> each.kind().equals(kind) && each.peer().isEmpty() == !kind.equals("send"))
        .filter(each -> !each.what().startsWith("commit marker"))
        .filter(each -> each.nanos() > fromNanos && each.nanos() <= untilNanos)
        .count();
  }

  /** Run-length encodes the epochs as a flat list of (epoch, count) pairs. */
  private static List<Long> runLengthEncode(List<Long> epochs) {
    List<Long> runs = new ArrayList<>();
    int length = 0;
    for (int i = 0; i < epochs.size(); i++) {
      length++;
      if (i + 1 == epochs.size() || !epochs.get(i + 1).equals(epochs.get(i))) {
        runs.add(epochs.get(i));
        runs.add((long) length);
        length = 0;
      }
    }
    return runs;
  }

  /** Serializes this recording as JSON for the web page. */
  String toJson() {
    Map<String, Integer> meanings = new LinkedHashMap<>();
    List<Object> rows = new ArrayList<>();
    for (ExplainedEvent event : events) {
      int meaning = meanings.computeIfAbsent(event.meaning(), _ -> meanings.size());
      rows.add(
          List.of(event.nanos(), event.kind(), event.at(), event.peer(), event.what(), meaning));
    }
    List<Object> states = new ArrayList<>();
    for (ReplicaFrame frame : frames) {
      ReplicaView view = frame.replica();
      ReplicaDetails details = view.details();
      states.add(
          List.of(
              frame.nanos(),
              frame.events(),
              view.name(),
              view.processState(),
              view.role(),
              view.phase(),
              view.epoch(),
              view.leader(),
              view.commit(),
              view.durable(),
              view.first(),
              runLengthEncode(view.epochs()),
              List.of(details.value(), details.snapshot(), details.voters(), details.removed())));
    }
    List<Object> bucket = new ArrayList<>();
    for (BucketFrame frame : buckets) {
      bucket.add(List.of(frame.nanos(), frame.events(), frame.keys()));
    }
    Map<String, @Nullable Object> all = new LinkedHashMap<>();
    all.put("protocol", protocol());
    all.put("replicas", replicas());
    all.put("endNanos", player.plan().timeNanos());
    all.put("failure", failure());
    all.put("meanings", meanings.keySet());
    all.put("events", rows);
    all.put("rules", ProtocolRuleMapper.of(protocol()));
    all.put("states", states);
    all.put("bucket", bucket);
    all.put("labels", player.labels().byPosition());
    all.put("timers", timers.rows());
    all.put("outages", outages.rows());
    all.put("clients", player.plan().workload().clients());
    all.put("latencyNanos", player.plan().cluster().clientLink().leastNanos());
    return JsonWriter.write(all);
  }
}

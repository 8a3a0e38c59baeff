// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.sim.cluster.CommandObserver;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/** Records the messages of the scripted client's session, so that the lab can show its retries. */
final class SessionTraffic implements CommandObserver {
  private final World world;
  private final List<ExplainedEvent> events = new ArrayList<>();

  SessionTraffic(World world) {
    this.world = world;
  }

  /** Returns the events since the previous call. */
  List<ExplainedEvent> drain() {
    List<ExplainedEvent> drained = List.copyOf(events);
    events.clear();
    return drained;
  }

  @Override
  public ReplySink onSend(Attempt attempt, ReplySink sink) {
    boolean opens = attempt.kind() == CommandKind.OPEN_SESSION;
    if (!attempt.client().equals("c0") || !(opens || attempt.kind() == CommandKind.SESSION)) {
      return sink;
    }
    String label =
        opens ? "open session" : LogEntryLabels.numbered(attempt.payload(), attempt.sequence());
    add("request", attempt, label, "The client sends this request to {peer}.");
    return new ReplySink() {
      @Override
      public void done(long tag, long index, long epoch, byte[] result) {
        String text = opens ? "OK" : KvWorkload.resultLabel(attempt.payload(), result);
        add("response", attempt, text, "{peer} returns the result to the client.");
        sink.done(tag, index, epoch, result);
      }

      @Override
      public void refused(long tag, Refusal refusal) {
        String text = refusal.code() == RefusalCode.NOT_LEADER ? "not the leader" : "no result";
        add("response", attempt, text, "The client gets no result from {peer}.");
        sink.refused(tag, refusal);
      }

      @Override
      public void flush() {
        sink.flush();
      }
    };
  }

  private void add(String kind, Attempt attempt, String what, String meaning) {
    events.add(
        new ExplainedEvent(
            world.now(), kind, attempt.client(), attempt.replica().value(), what, meaning));
  }
}

// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.world;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes each phase of a run to a list of participants, in order. */
public class Participants implements Participant {
  protected final List<Participant> all = new ArrayList<>();

  /** Adds a participant, and returns it. */
  public final <P extends Participant> P add(P participant) {
    all.add(participant);
    return participant;
  }

  @Override
  public void start() {
    all.forEach(Participant::start);
  }

  @Override
  public void stop() {
    all.forEach(Participant::stop);
  }

  @Override
  public void beforeRecovery() {
    all.forEach(Participant::beforeRecovery);
  }

  @Override
  public void startLivenessCheck() {
    all.forEach(Participant::startLivenessCheck);
  }

  @Override
  public boolean hasRecovered() {
    return all.stream().allMatch(Participant::hasRecovered);
  }

  @Override
  public int inFlight() {
    return all.stream().mapToInt(Participant::inFlight).sum();
  }

  @Override
  public @Nullable String describePendingWork() {
    for (Participant participant : all) {
      String pending = participant.describePendingWork();
      if (pending != null) {
        return pending;
      }
    }
    return null;
  }

  @Override
  public void finish() {
    all.forEach(Participant::finish);
  }

  @Override
  public void close() {
    all.forEach(Participant::close);
  }
}

// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The recent reports of this replica and its peers. A voter that can serve usually sends none. The
 * reports affect only availability: no safety rule depends on them.
 */
public record ServingView(Map<NodeId, ServingReport> reports) {
  /** The view before the first report. */
  public static final ServingView EMPTY = new ServingView(new TreeMap<>());

  public ServingView {
    reports = Collections.unmodifiableMap(new TreeMap<>(reports));
  }

  /** Returns true unless the replica has reported that it cannot serve. */
  public boolean canServe(NodeId node) {
    return stateOf(node) == ServingState.SERVING;
  }

  /** Returns true if the replica has reported that it can serve, and has applied the slot. */
  public boolean servesAt(NodeId node, long slot) {
    ServingReport report = reports.get(node);
    return report != null && report.servesAt(slot);
  }

  /** Returns the refusal of a leadership transfer to a replica that cannot serve. */
  public Refusal transferRefusal(NodeId target) {
    return Refusal.of(
        RefusalCode.UNSUPPORTED,
        "cannot transfer leadership to "
            + target
            + ": it is "
            + stateOf(target).word()
            + ". Wait until 'quorate status' shows that it is ok, or choose another member");
  }

  private ServingState stateOf(NodeId node) {
    ServingReport report = reports.get(node);
    return report == null ? ServingState.SERVING : report.state();
  }
}

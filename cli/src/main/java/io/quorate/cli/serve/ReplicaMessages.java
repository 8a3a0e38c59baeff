// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.api.Role;
import io.quorate.cli.support.FormatUtils;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.StopReason;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** The lines that {@code serve} prints about the state of a replica. */
final class ReplicaMessages {
  /** The time after which a replica that is not ready is reported. */
  static final long SLOW_START_NANOS = TimeUnit.SECONDS.toNanos(5);

  private ReplicaMessages() {}

  static String readyLine(QuorateNode replica, ReplicaReport report) {
    QuorateConfig config = replica.config();
    ReplicaStatus status = report.protocol();
    return String.format(
        Locale.ROOT,
        "%s is ready: %s in epoch %d, leader %s, group %s (%s), %s %s, data in %s",
        config.node(),
        FormatUtils.formatRole(status.role()),
        status.epoch(),
        status.leader(),
        config.group(),
        report.backend(),
        addressLabel(config),
        replica.address(),
        config.dataDirectory());
  }

  /**
   * Returns the label for the replica's address. If {@code listen} is set, the advertised address
   * may differ from the bound address.
   */
  static String addressLabel(QuorateConfig config) {
    boolean hasListenAddress =
        config.effective().lines().anyMatch(line -> line.strip().startsWith("listen = "));
    return hasListenAddress ? "advertised as" : "listening at";
  }

  static String notReadyMessage(ReplicaReport report, QuorateNode replica) {
    ReplicaStatus status = report.protocol();
    QuorateConfig config = replica.config();
    if (!report.identity().isKnown() && report.health().startsWith("waiting")) {
      return status.self() + " is " + report.health();
    }
    if (replica.belonging() == QuorateNode.Belonging.WAITS) {
      return status.self()
          + " is waiting to become a member of group "
          + config.group()
          + ". Run 'quorate admin add "
          + status.self()
          + "="
          + replica.address()
          + "' or 'quorate admin replace'";
    }
    if (report.suspension().isPresent()) {
      return status.self() + " is suspended: " + report.suspension().get();
    }
    if (status.phase().equals(ReplicaStatus.SWITCHING)) {
      return status.self() + " is " + status.roleReason();
    }
    if (status.leader() != null && status.role() != Role.RECOVERING) {
      return status.self()
          + (report.hasLocalNetworkFault()
              ? " is not ready: " + report.health()
              : " is still catching up");
    }
    if (replica.backend().equals("s3")) { // An S3 replica does not depend on its peers.
      return status.self() + " is waiting for its object store: " + status.roleReason();
    }
    if (status.role() == Role.RECOVERING) {
      return status.self()
          + " is excluded from the quorum until it is repaired: "
          + status.roleReason()
          + (config.members().size() == 1
              ? "; there is no other replica to repair it from. Run 'quorate admin inspect' for"
                  + " details"
              : "");
    }
    return status.self()
        + " has no leader yet and is waiting for a majority: "
        + status.roleReason();
  }

  static String removedLine(QuorateNode replica) {
    QuorateConfig config = replica.config();
    if (replica.failure().orElse(null) == StopReason.DESTROYED) {
      return "group %s was destroyed, and %s has deleted its files"
          .formatted(config.group(), config.node());
    }
    return "%s is no longer a member of group %s; the directory %s is no longer needed"
        .formatted(config.node(), config.group(), config.dataDirectory());
  }

  static String stopReasonSuffix(ReplicaReport report) {
    return report.stopReason().map(reason -> " (stop reason: " + reason.label() + ")").orElse("");
  }
}

// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.config;

import io.quorate.samples.run.Child;
import io.quorate.samples.run.Replicas;
import io.quorate.samples.run.Run;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the sample. An operator repeatedly changes the limits of two services. Each service must see
 * each of its changes exactly once and in order, even if replicas are killed.
 */
public final class ConfigRun {
  private static final int CHANGES_PER_ROUND = 20;

  private ConfigRun() {}

  /**
   * Runs the sample. The arguments are the sample's directory and the options of {@code run.sh}.
   */
  public static void main(String[] arguments) {
    Run.execute(arguments, ConfigRun::runScenario);
  }

  private static List<String> runScenario(Run run) throws IOException {
    List<String> faults = new ArrayList<>();
    try (Replicas replicas = Replicas.of(run, ConfigStore.class)) {
      ConfigClient operator = new ConfigClient(replicas.client().log());
      List<Child> services =
          List.of(
              replicas.startClient("billing", Service.class, "billing"),
              replicas.startClient("search", Service.class, "search"));
      for (Child service : services) {
        run.report(service.name() + " started with " + service.line());
      }
      int last = 0;
      do {
        int first = last + 1;
        last += CHANGES_PER_ROUND;
        for (int limit = first; limit <= last; limit++) {
          for (Child service : services) {
            operator.set(service.name(), Service.LIMIT, Integer.toString(limit));
          }
          if (run.options().chaos() && limit == first + CHANGES_PER_ROUND / 2) {
            run.report("killed the leader, " + replicas.killLeader());
          }
        }
        for (Child service : services) {
          faults.addAll(compare(service, first, last));
        }
        if (faults.isEmpty()) {
          run.report(
              "set the limits to %s .. %s; both services saw every change".formatted(first, last));
        }
        replicas.startMissing();
      } while (run.hasTimeLeft() && faults.isEmpty());
    }
    return faults;
  }

  private static List<String> compare(Child service, int first, int last) {
    for (int limit = first; limit <= last; limit++) {
      String seen = service.line();
      if (!seen.equals(Integer.toString(limit))) {
        return List.of(service.name() + " saw the limit " + seen + " instead of " + limit);
      }
    }
    return List.of();
  }
}

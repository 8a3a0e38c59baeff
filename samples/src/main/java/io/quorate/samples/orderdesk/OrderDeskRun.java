// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.samples.json.Json;
import io.quorate.samples.orderdesk.Order.State;
import io.quorate.samples.run.Child;
import io.quorate.samples.run.Replicas;
import io.quorate.samples.run.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Runs the sample. Customers place orders while the leader and the payment provider are killed. At
 * the end, orders and charges must match.
 */
public final class OrderDeskRun {
  private static final int CUSTOMERS = 8;
  private static final int ORDERS_BETWEEN_KILLS = 100;
  private static final long HOLD_MILLIS = 2000;

  private final Run run;
  private final Path ledger;
  private final int port;
  private final Map<String, State> reported = new ConcurrentHashMap<>();

  private volatile boolean closing;

  private OrderDeskRun(Run run) throws IOException {
    this.run = run;
    this.ledger = run.files().resolve("ledger.txt");
    this.port = run.freePort();
  }

  /**
   * Runs the sample. The arguments are the sample's directory and the options of {@code run.sh}.
   */
  public static void main(String[] arguments) {
    Run.execute(arguments, run -> new OrderDeskRun(run).runScenario());
  }

  private List<String> runScenario() throws Exception {
    Child provider = startProvider();
    try (Replicas replicas =
            Replicas.start(run, OrderDeskReplica.class, "http://127.0.0.1:" + port + "/charges");
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      ReplicatedLog log = replicas.client().log();
      List<Future<?>> customers = new ArrayList<>();
      for (int i = 1; i <= CUSTOMERS; i++) {
        String name = "customer" + i;
        customers.add(threads.submit(() -> order(log, name)));
      }
      do {
        int before = reported.size();
        Run.await("more orders are placed", () -> reported.size() >= before + ORDERS_BETWEEN_KILLS);
        if (run.options().chaos()) {
          provider.kill();
          run.report(
              "%s orders placed; killed the provider and the leader, %s"
                  .formatted(reported.size(), replicas.killLeader()));
          Run.pause(Duration.ofSeconds(1));
          provider = startProvider();
          replicas.startMissing();
        }
      } while (run.hasTimeLeft());
      closing = true;
      for (Future<?> customer : customers) {
        customer.get();
      }
      run.report(
          reported.size()
              + " orders placed; waiting until each order is paid, declined or expired");
      Run.await("no order is open", () -> orders(log).values().stream().noneMatch(this::isOpen));
      return compare(orders(log));
    }
  }

  private Child startProvider() {
    Child provider =
        run.start("provider", PaymentProvider.class, List.of(), "" + port, ledger.toString());
    var _ = provider.line();
    return provider;
  }

  /** Places orders in a loop, and lets every fourth one expire. */
  private void order(ReplicatedLog log, String name) {
    try (Session session = log.openSession().join()) {
      for (int i = 1; !closing; i++) {
        String id = name + "-" + i;
        long cents = ThreadLocalRandom.current().nextLong(100, 100_000);
        submit(session, new Command.Reserve(id, cents, HOLD_MILLIS));
        if (i % 4 > 0) {
          submit(session, new Command.Accept(id));
        }
        Run.pause(Duration.ofMillis(20));
      }
    }
  }

  private void submit(Session session, Command command) {
    byte[] answer = session.submit(Json.write(command)).join().result();
    Order order = Json.read(answer, Order.class);
    reported.put(order.id(), order.state());
  }

  private boolean isOpen(Order order) {
    return order.state() == State.RESERVED || order.state() == State.ACCEPTED;
  }

  private static Map<String, Order> orders(ReplicatedLog log) {
    TreeMap<String, Order> orders = new TreeMap<>();
    Order[] page;
    do {
      String last = orders.isEmpty() ? "" : orders.lastKey();
      byte[] query = Json.write(new OrderDesk.Page(last));
      page = Json.read(log.read(query, ReadConsistency.LINEARIZABLE).join(), Order[].class);
      for (Order order : page) {
        orders.put(order.id(), order);
      }
    } while (page.length == OrderDesk.PAGE);
    return orders;
  }

  private List<String> compare(Map<String, Order> orders) throws IOException {
    Map<State, Integer> counts = new TreeMap<>();
    orders.values().forEach(order -> counts.merge(order.state(), 1, Integer::sum));
    List<PaymentLedger.LedgerEntry> lines = PaymentLedger.read(ledger);
    long charges = lines.stream().filter(PaymentLedger.LedgerEntry::charged).count();
    run.report("the group has " + orders.size() + " orders: " + counts);
    run.report(
        "the payment provider made %s charges and ignored %s duplicate requests"
            .formatted(charges, lines.size() - charges));
    return OrderAudit.violations(reported, orders, lines);
  }
}

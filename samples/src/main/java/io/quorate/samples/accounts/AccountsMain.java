// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.accounts;

import io.quorate.api.ReadConsistency;
import io.quorate.api.typed.TypedLog;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.samples.accounts.Accounts.Balance;
import io.quorate.samples.accounts.Accounts.Command;
import io.quorate.samples.accounts.Accounts.Deposit;
import io.quorate.samples.accounts.Accounts.Pay;
import java.io.PrintStream;
import java.nio.file.Path;

/**
 * Runs one replica of {@link Accounts}, configured in code, and makes a payment from Ann to Ben.
 * The balances persist across runs.
 */
public final class AccountsMain {
  private AccountsMain() {}

  /**
   * Runs the sample. The arguments are the data directory and the listen address: {@code data
   * 127.0.0.1:7101}.
   */
  public static void main(String[] arguments) {
    run(Path.of(arguments[0]), arguments[1], System.out);
  }

  static void run(Path directory, String address, PrintStream out) {
    QuorateConfig config =
        QuorateConfig.builder()
            .set("group", "accounts")
            .set("backend", "raft")
            .set("data-dir", directory)
            .member("n1", address)
            .node("n1");
    Accounts accounts = new Accounts();
    try (QuorateNode node = QuorateNode.start(config, accounts)) {
      TypedLog<Command, Balance, String> log = TypedLog.of(node.log(), accounts);
      log.submit(new Deposit("ann", 500)).join();
      Balance left = log.submit(new Pay("ann", "ben", 200)).join().result();
      out.println("ann has " + left.cents() + " cents left");
      Balance ben = log.read("ben", ReadConsistency.LINEARIZABLE).join();
      out.println("ben has " + ben.cents());
    }
  }
}

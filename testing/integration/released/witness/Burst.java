// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.api.Session;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.node.QuorateNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Submits 1,000 commands in five seconds to a state machine that applies 50 per second. They fit in
 * the session's window and in the default timeout, so none may be refused.
 */
public final class Burst extends Witness {
  private long dueNanos;

  private Burst() {
    super(Path.of("state"));
  }

  @Override
  void observe(String command, ApplyContext context) {
    // A fixed schedule, so that the delays of a busy machine do not add up.
    dueNanos = (command.equals("0") ? System.nanoTime() : dueNanos) + 20_000_000;
    waitUntil(dueNanos);
  }

  private static void waitUntil(long nanos) {
    while (System.nanoTime() - nanos < 0) {
      LockSupport.parkNanos(nanos - System.nanoTime());
    }
  }

  public static void main(String[] args) throws Exception {
    try (QuorateNode node = new Burst().start(config("backend = raft"));
        Session session = node.log().openSession().join()) {
      List<CompletableFuture<Boolean>> calls = new ArrayList<>();
      long startNanos = System.nanoTime();
      for (int row = 0; row < 1000; row++) {
        waitUntil(startNanos + row * 5_000_000L);
        calls.add(session.submit(("" + row).getBytes(UTF_8)).handle((receipt, e) -> e == null));
      }
      System.out.println(
          "completed " + calls.stream().filter(CompletableFuture::join).count() + " of 1000");
    }
  }
}

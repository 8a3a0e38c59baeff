// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.effect.Attempt;
import io.quorate.node.effect.JdbcEffects;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class JdbcEffectsTest {
  private static final int ORDERS = 40;
  private static final String INVOICES = "select customer from invoices order by 1";

  private static JdbcEffects invoices(Database database) {
    return JdbcEffects.in(database, "effects", JdbcEffectsTest::invoice);
  }

  private static byte[] invoice(Connection connection, byte[] order, Attempt attempt)
      throws SQLException {
    try (var insert = connection.prepareStatement("insert into invoices values (?)")) {
      insert.setString(1, Orders.text(order));
      insert.executeUpdate();
    }
    return Orders.bytes(Orders.text(order) + " invoiced");
  }

  @Test
  void eachOrderIsInvoicedOnceThoughItsNoteIsLost(@TempDir Path folder) throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    try (Database database = new Database(Connection.TRANSACTION_READ_COMMITTED)) {
      JdbcEffects invoices = invoices(database);
      Orders.order(
          ORDERS,
          "invoiced",
          (order, attempt) -> {
            byte[] answer = invoices.handle(order, attempt);
            if (attempts.incrementAndGet() % 2 == 0) {
              throw new IOException("injected failure after the commit");
            }
            return answer;
          },
          folder);
      assertThat(attempts).hasValueGreaterThan(ORDERS);
      assertThat(database.ask(INVOICES)).hasSize(ORDERS).doesNotHaveDuplicates();
    }
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        Connection.TRANSACTION_READ_UNCOMMITTED,
        Connection.TRANSACTION_READ_COMMITTED,
        Connection.TRANSACTION_REPEATABLE_READ,
        Connection.TRANSACTION_SERIALIZABLE
      })
  void attemptsAtTheSameTimeHaveOneEffect(int isolation) throws Exception {
    try (Database database = new Database(isolation);
        ExecutorService threads = Executors.newFixedThreadPool(4)) {
      JdbcEffects invoices = invoices(database);
      for (int i = 1; i <= 30; i++) {
        byte[] order = Orders.bytes("o" + i);
        Attempt attempt = Orders.attempt("shop/" + i + ".0", i / 10 + 1);
        List<Future<byte[]>> answers = new ArrayList<>();
        for (int thread = 0; thread < 4; thread++) {
          answers.add(threads.submit(() -> untilDone(invoices, order, attempt)));
        }
        for (Future<byte[]> answer : answers) {
          assertThat(answer.get()).asString().isEqualTo("o" + i + " invoiced");
        }
      }
      assertThat(database.ask(INVOICES)).hasSize(30).doesNotHaveDuplicates();
    }
  }

  private static byte[] untilDone(JdbcEffects invoices, byte[] order, Attempt attempt)
      throws Exception {
    while (true) {
      try {
        return invoices.handle(order, attempt);
      } catch (SQLException e) {
        // The transaction conflicted with another one, so retry.
      }
    }
  }

  @Test
  void leadersOfOlderEpochsAreRefused() throws Exception {
    try (Database database = new Database(Connection.TRANSACTION_READ_COMMITTED)) {
      JdbcEffects invoices = invoices(database);
      invoices.handle(Orders.bytes("o1"), Orders.attempt("shop/1.0", 7));
      assertThatThrownBy(() -> invoices.handle(Orders.bytes("o2"), Orders.attempt("shop/2.0", 6)))
          .hasMessageContaining("epoch 6 is stale: table effects has epoch 7 in row shop/fence");
      assertThat(database.ask(INVOICES)).containsExactly("o1");

      invoices.handle(Orders.bytes("o2"), Orders.attempt("shop/2.0", 8));
      invoices.handle(Orders.bytes("o3"), Orders.attempt("another/3.0", 1));
      assertThat(database.ask(INVOICES)).containsExactly("o1", "o2", "o3");
      assertThat(database.ask("select epoch from effects where name = 'shop/fence'"))
          .containsExactly("8");
    }
  }

  @Test
  void statementsThatFailLeaveNothingAndAreNotTakenForDone() throws Exception {
    try (Database database = new Database(Connection.TRANSACTION_READ_COMMITTED)) {
      database.execute("alter table invoices add unique (customer)");
      JdbcEffects invoices = invoices(database);
      invoices.handle(Orders.bytes("o1"), Orders.attempt("shop/1.0", 1));
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> invoices.handle(Orders.bytes("o1"), Orders.attempt("shop/2.0", 1)))
            .isInstanceOf(SQLException.class);
      }
      assertThat(database.ask("select name from effects order by 1"))
          .containsExactly("shop/1.0", "shop/fence");
    }
  }

  @Test
  void tablesHavePlainNames() throws SQLException {
    try (Database database = new Database(Connection.TRANSACTION_READ_COMMITTED)) {
      assertThatThrownBy(() ->
              JdbcEffects.in(database, "effects; drop table invoices", JdbcEffectsTest::invoice))
          .hasMessageContaining("is not a valid table name");
    }
  }
}

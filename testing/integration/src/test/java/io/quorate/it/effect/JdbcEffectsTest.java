// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import static io.quorate.it.effect.OrderProcessingStateMachine.attempt;
import static io.quorate.it.effect.OrderProcessingStateMachine.bytes;
import static io.quorate.it.effect.OrderProcessingStateMachine.handle;
import static io.quorate.it.effect.OrderProcessingStateMachine.text;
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
import java.util.Properties;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteDataSource;
import org.sqlite.jdbc4.JDBC4Connection;

@Timeout(60)
class JdbcEffectsTest {
  private static final int ORDERS = 40;
  private static final String INVOICES = "select customer from invoices order by 1";

  private static JdbcEffects invoiceHandler(InMemoryDatabase database) {
    return JdbcEffects.in(database.source(), "effects", JdbcEffectsTest::insertInvoice);
  }

  private static byte[] insertInvoice(Connection connection, byte[] order, Attempt attempt)
      throws SQLException {
    try (var insert = connection.prepareStatement("insert into invoices values (?)")) {
      insert.setString(1, text(order));
      insert.executeUpdate();
    }
    return bytes(text(order) + " invoiced");
  }

  @Test
  void eachOrderIsInvoicedOnceDespiteLostAcknowledgements(@TempDir Path tempDir) throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    try (InMemoryDatabase database = new InMemoryDatabase(Connection.TRANSACTION_READ_COMMITTED)) {
      JdbcEffects invoices = invoiceHandler(database);
      OrderProcessingStateMachine.placeOrders(
          ORDERS,
          "invoiced",
          (order, attempt) -> {
            byte[] answer = invoices.handle(order, attempt);
            if (attempts.incrementAndGet() % 2 == 0) {
              throw new IOException("injected failure after the commit");
            }
            return answer;
          },
          tempDir);
      assertThat(attempts).hasValueGreaterThan(ORDERS);
      assertThat(database.queryColumn(INVOICES)).hasSize(ORDERS).doesNotHaveDuplicates();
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
  void concurrentAttemptsTakeEffectOnce(int isolation) throws Exception {
    try (InMemoryDatabase database = new InMemoryDatabase(isolation);
        ExecutorService threads = Executors.newFixedThreadPool(4)) {
      JdbcEffects invoices = invoiceHandler(database);
      for (int i = 1; i <= 30; i++) {
        byte[] order = bytes("o" + i);
        Attempt attempt = attempt("shop/" + i + ".0", i / 10 + 1);
        List<Future<byte[]>> answers = new ArrayList<>();
        for (int thread = 0; thread < 4; thread++) {
          answers.add(threads.submit(() -> retryUntilDone(invoices, order, attempt)));
        }
        for (Future<byte[]> answer : answers) {
          assertThat(answer.get()).asString().isEqualTo("o" + i + " invoiced");
        }
      }
      assertThat(database.queryColumn(INVOICES)).hasSize(30).doesNotHaveDuplicates();
    }
  }

  private static byte[] retryUntilDone(JdbcEffects invoices, byte[] order, Attempt attempt)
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
    try (InMemoryDatabase database = new InMemoryDatabase(Connection.TRANSACTION_READ_COMMITTED)) {
      JdbcEffects invoices = invoiceHandler(database);
      handle(invoices, "o1", "shop/1.0", 7);
      assertThatThrownBy(() -> handle(invoices, "o2", "shop/2.0", 6))
          .hasMessageContaining("epoch 6 is stale: table effects has epoch 7 in row shop/fence");
      assertThat(database.queryColumn(INVOICES)).containsExactly("o1");

      handle(invoices, "o2", "shop/2.0", 8);
      handle(invoices, "o3", "another/3.0", 1);
      assertThat(database.queryColumn(INVOICES)).containsExactly("o1", "o2", "o3");
      assertThat(database.queryColumn("select epoch from effects where name = 'shop/fence'"))
          .containsExactly("8");
    }
  }

  @Test
  void failedStatementIsRolledBackAndNotMarkedDone() throws Exception {
    try (InMemoryDatabase database = new InMemoryDatabase(Connection.TRANSACTION_READ_COMMITTED)) {
      database.execute("alter table invoices add unique (customer)");
      JdbcEffects invoices = invoiceHandler(database);
      handle(invoices, "o1", "shop/1.0", 1);
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> handle(invoices, "o1", "shop/2.0", 1))
            .isInstanceOf(SQLException.class);
      }
      assertThat(database.queryColumn("select name from effects order by 1"))
          .containsExactly("shop/1.0", "shop/fence");
    }
  }

  @Test
  void supportsDatabaseWithoutSelectForUpdate(@TempDir Path tempDir) throws Exception {
    JdbcEffects invoices =
        JdbcEffects.in(
            withTables(new SQLiteDataSource(), tempDir), "effects", JdbcEffectsTest::insertInvoice);
    byte[] first = bytes("o1");
    byte[] second = bytes("o2");
    invoices.handle(first, attempt("shop/1.0", 7));
    assertThat(invoices.handle(second, attempt("shop/1.0", 7))).asString().isEqualTo("o1 invoiced");
    assertThatThrownBy(() -> invoices.handle(second, attempt("shop/2.0", 6)))
        .hasMessageContaining("epoch 6 is stale");
  }

  @Test
  void networkTimeoutIsSetAndRestored(@TempDir Path tempDir) throws Exception {
    List<Integer> timeouts = new ArrayList<>();
    SQLiteDataSource source =
        new SQLiteDataSource() {
          @Override
          public Connection getConnection() throws SQLException {
            return new JDBC4Connection(
                getUrl(), tempDir.resolve("shop.db").toString(), new Properties()) {
              @Override
              public void setNetworkTimeout(Executor executor, int millis) {
                timeouts.add(millis);
              }
            };
          }
        };
    JdbcEffects.in(withTables(source, tempDir), "effects", JdbcEffectsTest::insertInvoice)
        .handle(bytes("o1"), attempt("shop/1.0", 7));
    assertThat(timeouts).containsExactly(5000, 0);
  }

  private static SQLiteDataSource withTables(SQLiteDataSource source, Path directory)
      throws SQLException {
    source.setUrl("jdbc:sqlite:" + directory.resolve("shop.db"));
    try (Connection connection = source.getConnection();
        var statement = connection.createStatement()) {
      statement.execute("create table invoices (customer text)");
      statement.execute("create table effects (name text primary key, epoch bigint, answer blob)");
    }
    return source;
  }

  @Test
  void invalidTableNameIsRejected() throws SQLException {
    try (InMemoryDatabase database = new InMemoryDatabase(Connection.TRANSACTION_READ_COMMITTED)) {
      assertThatThrownBy(() ->
              JdbcEffects.in(
                  database.source(),
                  "effects; drop table invoices",
                  JdbcEffectsTest::insertInvoice))
          .hasMessageContaining("is not a valid table name");
    }
  }
}

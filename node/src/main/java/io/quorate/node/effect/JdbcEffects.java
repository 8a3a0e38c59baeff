// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.effect;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectHandler;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Executes each effect as statements in a database. They commit exactly once, because the same
 * transaction inserts a row with the effect's key as its primary key.
 *
 * <pre>{@code
 * builder.effects(
 *     "invoices",
 *     JdbcEffects.in(dataSource, "effects", (connection, order, attempt) -> {
 *       try (var insert = connection.prepareStatement("insert into invoices values (?, ?)")) {
 *         ...
 *       }
 *       return invoiced(order);
 *     }))
 * }</pre>
 *
 * <p>The table is yours to make, with {@code bytea} in PostgreSQL:
 *
 * <pre>{@code
 * create table effects (
 *   name varchar(200) not null primary key, epoch bigint not null, answer varbinary(10000))
 * }</pre>
 *
 * <p>It has a row for each effect, named by {@link Attempt#key}, with the command that the
 * statements returned, so that a repeated attempt does nothing and returns the same; and one row
 * for each group, {@code GROUP/fence}, with the highest epoch that committed anything. A leader of
 * a lower one is refused. Rows of effects may be deleted once nobody will attempt these any more.
 *
 * <p>Isolation: {@code READ COMMITTED} or above, which is what databases have by default. The row
 * is inserted first, so that a second attempt waits for the first one; the fence is read last, by a
 * lock that is held during the commit only. Higher levels let more attempts fail, which are
 * repeated.
 */
public final class JdbcEffects implements EffectHandler {
  private static final Pattern TABLE =
      Pattern.compile("[A-Za-z_][A-Za-z0-9_]*(\\.[A-Za-z_][A-Za-z0-9_]*)*");

  /** Does an effect. */
  @FunctionalInterface
  public interface Statements {
    /**
     * Executes them, and leaves commit and rollback to the caller. An exception undoes them all.
     *
     * @return a command for the state machine; null: there is nothing to tell
     */
    byte @Nullable [] execute(Connection connection, byte[] payload, Attempt attempt)
        throws Exception;
  }

  private final DataSource source;
  private final String table;
  private final Statements statements;

  private JdbcEffects(DataSource source, String table, Statements statements) {
    this.source = Objects.requireNonNull(source, "source");
    this.table = table;
    this.statements = Objects.requireNonNull(statements, "statements");
    if (!TABLE.matcher(table).matches()) {
      throw new IllegalArgumentException(
          "\"" + table + "\" is no plain name of a table, such as effects or shop.effects");
    }
  }

  /** Executes these statements, and notes it in that table. */
  public static JdbcEffects in(DataSource source, String table, Statements statements) {
    return new JdbcEffects(source, table, statements);
  }

  @Override
  public byte @Nullable [] handle(byte[] payload, Attempt attempt) throws Exception {
    try (Connection connection = source.getConnection();
        Transaction transaction = Transaction.begin(connection)) {
      return handle(transaction.connection, payload, attempt);
    }
  }

  /** Ends with a rollback of what is not committed, and leaves the connection as it was. */
  private record Transaction(Connection connection, boolean autoCommit, int isolation)
      implements AutoCloseable {
    static Transaction begin(Connection connection) throws SQLException {
      Transaction begun =
          new Transaction(
              connection, connection.getAutoCommit(), connection.getTransactionIsolation());
      if (begun.isolation < Connection.TRANSACTION_READ_COMMITTED) {
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
      }
      connection.setAutoCommit(false);
      return begun;
    }

    @Override
    public void close() throws SQLException {
      connection.rollback();
      connection.setAutoCommit(autoCommit);
      if (isolation < Connection.TRANSACTION_READ_COMMITTED) {
        connection.setTransactionIsolation(isolation);
      }
    }
  }

  private byte @Nullable [] handle(Connection connection, byte[] payload, Attempt attempt)
      throws Exception {
    try {
      insert(connection, attempt.key(), attempt.epoch());
    } catch (SQLException e) {
      // What says that the key is there differs between databases: look.
      connection.rollback();
      Row done = find(connection, attempt.key(), "");
      if (done == null) {
        throw e;
      }
      return done.answer;
    }
    byte[] answer = statements.execute(connection, payload, attempt);
    if (answer != null) {
      try (PreparedStatement update =
          connection.prepareStatement("update " + table + " set answer = ? where name = ?")) {
        update.setBytes(1, answer);
        update.setString(2, attempt.key());
        update.executeUpdate();
      }
    }
    pass(connection, attempt);
    connection.commit();
    return answer;
  }

  /** Refuses a leader if a later one was here. */
  private void pass(Connection connection, Attempt attempt) throws SQLException {
    String key = attempt.key();
    String fence = key.substring(0, key.lastIndexOf('/') + 1) + "fence";
    Row last = find(connection, fence, " for update");
    if (last == null) {
      insert(connection, fence, attempt.epoch());
    } else if (last.epoch > attempt.epoch()) {
      throw new SQLException(
          "epoch %s is over: %s has seen %s, in row %s. If the group was made anew, delete that row"
              .formatted(attempt.epoch(), table, last.epoch, fence));
    } else if (last.epoch < attempt.epoch()) {
      try (PreparedStatement update =
          connection.prepareStatement("update " + table + " set epoch = ? where name = ?")) {
        update.setLong(1, attempt.epoch());
        update.setString(2, fence);
        update.executeUpdate();
      }
    }
  }

  private void insert(Connection connection, String name, long epoch) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("insert into " + table + " (name, epoch) values (?, ?)")) {
      insert.setString(1, name);
      insert.setLong(2, epoch);
      insert.executeUpdate();
    }
  }

  private record Row(long epoch, byte @Nullable [] answer) {}

  private @Nullable Row find(Connection connection, String name, String lock) throws SQLException {
    try (PreparedStatement select =
        connection.prepareStatement(
            "select epoch, answer from " + table + " where name = ?" + lock)) {
      select.setString(1, name);
      try (ResultSet rows = select.executeQuery()) {
        return rows.next() ? new Row(rows.getLong(1), rows.getBytes(2)) : null;
      }
    }
  }
}

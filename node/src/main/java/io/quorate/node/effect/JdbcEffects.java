// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.effect;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectHandler;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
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
 * <p>You must create the table yourself. For the last column, use {@code bytea} in PostgreSQL and
 * {@code varbinary(max)} in SQL Server:
 *
 * <pre>{@code
 * create table effects (
 *   name varchar(200) not null primary key, epoch bigint not null, answer varbinary(10000))
 * }</pre>
 *
 * <p>The table has one row per effect, keyed by {@link Attempt#key}. The row stores the command
 * that the statements returned, so a duplicate attempt returns that command without running them.
 * You can delete the row once the effect can no longer be attempted.
 *
 * <p>Each group also has a {@code GROUP/fence} row with the highest epoch that has committed.
 * Leaders with a lower epoch are rejected.
 *
 * <p>Transactions run at {@code READ COMMITTED} or higher, which is the usual default. The effect's
 * row is inserted first, so a concurrent attempt waits for this one. The fence row is locked last,
 * so its lock is held only during the commit. Higher isolation levels cause more attempts to fail
 * and be retried.
 *
 * <p>The database must be SQL Server or SQLite, or support {@code select for update}. The handler
 * has been tested with H2, PostgreSQL and SQLite. If the driver supports it, the connection's
 * network timeout is limited to the attempt's timeout.
 */
public final class JdbcEffects implements EffectHandler {
  private static final Pattern TABLE =
      Pattern.compile("[A-Za-z_][A-Za-z0-9_]*(\\.[A-Za-z_][A-Za-z0-9_]*)*");

  /** The database statements that execute an effect. */
  @FunctionalInterface
  public interface Statements {
    /**
     * Executes the statements. Must not commit or roll back; an exception rolls back the
     * transaction.
     *
     * @return a command for the state machine, or null for none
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
          "\""
              + table
              + "\" is not a valid table name. Use an unquoted name such as effects or"
              + " shop.effects");
    }
  }

  /** Creates a handler that runs the statements and records each effect in the given table. */
  public static JdbcEffects in(DataSource source, String table, Statements statements) {
    return new JdbcEffects(source, table, statements);
  }

  @Override
  public byte @Nullable [] handle(byte[] payload, Attempt attempt) throws Exception {
    try (Connection connection = source.getConnection();
        NetworkTimeout timeout = NetworkTimeout.limit(connection, attempt.timeout());
        Transaction transaction = Transaction.begin(timeout.connection)) {
      return handle(transaction.connection, payload, attempt);
    }
  }

  /**
   * Sets a connection's network timeout, and restores the previous value when closed. The timeout
   * is needed because a socket read cannot be interrupted.
   */
  private record NetworkTimeout(Connection connection, OptionalInt previousMillis)
      implements AutoCloseable {
    static NetworkTimeout limit(Connection connection, Duration timeout) {
      int millis = Math.clamp(TimeUnit.MILLISECONDS.convert(timeout), 1, Integer.MAX_VALUE);
      try {
        int previous = connection.getNetworkTimeout();
        connection.setNetworkTimeout(
            Runnable::run, previous == 0 ? millis : Math.min(previous, millis));
        return new NetworkTimeout(connection, OptionalInt.of(previous));
      } catch (SQLException | UnsupportedOperationException | AbstractMethodError e) {
        // Continue without a network timeout. Drivers report an unsupported feature with different
        // exceptions, and a broken connection will fail on its next use anyway.
        return new NetworkTimeout(connection, OptionalInt.empty());
      }
    }

    @Override
    public void close() throws SQLException {
      if (previousMillis.isPresent()) {
        connection.setNetworkTimeout(Runnable::run, previousMillis.getAsInt());
      }
    }
  }

  /** On close, rolls back uncommitted work and restores the connection's settings. */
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
      // Databases report duplicate keys with different errors, so check whether an earlier attempt
      // has already inserted the row.
      connection.rollback();
      Row done = find(connection, query(table), attempt.key());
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
    checkFence(connection, attempt);
    connection.commit();
    return answer;
  }

  /**
   * Records this attempt's epoch as the highest one seen. Fails if a leader with a higher epoch has
   * already committed a transaction.
   */
  private void checkFence(Connection connection, Attempt attempt) throws SQLException {
    String key = attempt.key();
    String fence = key.substring(0, key.lastIndexOf('/') + 1) + "fence";
    Row last = find(connection, lockingQuery(connection), fence);
    if (last == null) {
      insert(connection, fence, attempt.epoch());
    } else if (last.epoch > attempt.epoch()) {
      throw new SQLException(
          ("epoch %s is stale: table %s has epoch %s in row %s. If the group was recreated, delete"
                  + " that row")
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

  /** Returns a query that reads a row and locks it until the transaction ends. */
  private String lockingQuery(Connection connection) throws SQLException {
    return switch (connection.getMetaData().getDatabaseProductName()) {
      case "Microsoft SQL Server" -> query(table + " with (updlock, rowlock)");
      // SQLite needs no row lock, because the transaction's first insert has locked the whole
      // database.
      case "SQLite" -> query(table);
      default -> query(table) + " for update";
    };
  }

  private static String query(String from) {
    return "select epoch, answer from " + from + " where name = ?";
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

  private @Nullable Row find(Connection connection, String query, String name) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(query)) {
      select.setString(1, name);
      try (ResultSet rows = select.executeQuery()) {
        return rows.next() ? new Row(rows.getLong(1), rows.getBytes(2)) : null;
      }
    }
  }
}

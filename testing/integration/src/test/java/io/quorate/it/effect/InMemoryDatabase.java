// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.logging.Logger;
import javax.sql.DataSource;

/**
 * An in-memory H2 database with an invoices table and the table for {@code JdbcEffects}. It is
 * dropped when its last connection closes.
 */
final class InMemoryDatabase implements DataSource, AutoCloseable {
  private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";LOCK_TIMEOUT=10000";
  private final Connection first;
  private final int isolation;

  InMemoryDatabase(int isolation) throws SQLException {
    this.isolation = isolation;
    first = DriverManager.getConnection(url);
    execute("create table invoices (customer varchar(20) not null)");
    execute(
        "create table effects (name varchar(200) not null primary key, epoch bigint not null,"
            + " answer varbinary(10000))");
  }

  void execute(String statement) throws SQLException {
    try (Statement created = first.createStatement()) {
      created.execute(statement);
    }
  }

  /** Runs a query and returns the values of the first column. */
  List<String> queryColumn(String query) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement created = first.createStatement();
        ResultSet rows = created.executeQuery(query)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  @Override
  public Connection getConnection() throws SQLException {
    Connection connection = DriverManager.getConnection(url);
    connection.setTransactionIsolation(isolation);
    return connection;
  }

  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    return getConnection();
  }

  @Override
  public void close() throws SQLException {
    first.close();
  }

  @Override
  public PrintWriter getLogWriter() {
    return new PrintWriter(System.err, true);
  }

  @Override
  public void setLogWriter(PrintWriter out) {}

  @Override
  public void setLoginTimeout(int seconds) {}

  @Override
  public int getLoginTimeout() {
    return 0;
  }

  @Override
  public Logger getParentLogger() {
    return Logger.getGlobal();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    throw new SQLException("this data source is not a wrapper");
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return false;
  }
}

// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * An in-memory H2 database with an invoices table and the table for {@code JdbcEffects}. It is
 * dropped when its last connection closes.
 */
final class InMemoryDatabase implements AutoCloseable {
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

  /** Returns a source of connections with this database's isolation level. */
  DataSource source() {
    return Reflection.newProxy(
        DataSource.class,
        (proxy, method, arguments) -> {
          assertThat(method.getName()).isEqualTo("getConnection");
          Connection connection = DriverManager.getConnection(url);
          connection.setTransactionIsolation(isolation);
          return connection;
        });
  }

  @Override
  public void close() throws SQLException {
    first.close();
  }
}

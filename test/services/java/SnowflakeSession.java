// A session of Snowflake's JDBC driver. Arguments: the HTTP port, a database with the table `big`, a
// file, and the format of results.
import java.math.BigDecimal;
import java.sql.*;
import java.util.*;

public class SnowflakeSession {
  static void expect(Object wanted, Object got) {
    if (!Objects.equals(wanted, got)) throw new AssertionError("wanted " + wanted + ", got " + got);
  }

  static ResultSet first(ResultSet rows) throws SQLException {
    expect(true, rows.next());
    return rows;
  }

  public static void main(String[] arguments) throws Exception {
    expect("true", System.getenv("SNOWFLAKE_DISABLE_PLATFORM_DETECTION"));
    Properties options = new Properties();
    options.putAll(Map.of("account", "helios", "user", "helios", "password", "any", "ssl", "off",
        "db", arguments[1], "disablePlatformDetection", "true", "disableOCSPChecks", "true",
        "JDBC_QUERY_RESULT_FORMAT", arguments[3], "CLIENT_OUT_OF_BAND_TELEMETRY_ENABLED", "false"));
    try (Connection connection = DriverManager.getConnection("jdbc:snowflake://127.0.0.1:" + arguments[0], options);
        Statement statement = connection.createStatement()) {
      expect(true, connection.isValid(10));
      writeAndRead(connection, statement);
      commitAndRollBack(connection, statement);
      readChunks(statement);
      failAndTimeOut(statement);
      expect("UPLOADED", first(statement.executeQuery("PUT file://" + arguments[2] + " @%t")).getString("status"));
      expect(2, statement.executeUpdate("COPY INTO t (id, name)"));
      expect("T", first(connection.getMetaData().getTables(connection.getCatalog(), "PUBLIC", "T", null))
          .getString("TABLE_NAME"));
      expect("PRICE", first(connection.getMetaData().getColumns(connection.getCatalog(), "PUBLIC", "T", "PRICE"))
          .getString("COLUMN_NAME"));
    }
    System.out.println("done");
  }

  static void writeAndRead(Connection connection, Statement statement) throws SQLException {
    statement.execute("CREATE TABLE t (id INT, name STRING, price NUMBER(8,2), day DATE, at TIMESTAMP_LTZ, x BINARY)");
    Timestamp at = new Timestamp(1709168523500L);
    try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (?, ?, ?, ?, ?, ?)")) {
      for (int id = 1; id <= 3; id++) {
        insert.setInt(1, id);
        insert.setString(2, id == 2 ? null : "gr\u00fc\u00dfe");
        insert.setBigDecimal(3, new BigDecimal("1.25"));
        insert.setDate(4, java.sql.Date.valueOf("2024-02-29"));
        insert.setTimestamp(5, at);
        insert.setBytes(6, new byte[] {0, -1});
        insert.addBatch();
      }
      expect("[1, 1, 1]", Arrays.toString(insert.executeBatch()));
    }
    try (PreparedStatement select = connection.prepareStatement("SELECT * FROM t WHERE id = ?")) {
      expect(2, select.getMetaData().getScale(3));
      expect(1, select.getParameterMetaData().getParameterCount());
      select.setLong(1, 3);
      ResultSet row = first(select.executeQuery());
      expect(List.of(3L, "gr\u00fc\u00dfe", new BigDecimal("1.25"), "2024-02-29", at.getTime(), "[0, -1]"),
          List.of(row.getLong(1), row.getString(2), row.getBigDecimal(3), row.getDate(4).toString(),
              row.getTimestamp(5).getTime(), Arrays.toString(row.getBytes(6))));
    }
  }

  static void commitAndRollBack(Connection connection, Statement statement) throws SQLException {
    connection.setAutoCommit(false);
    expect(3, statement.executeUpdate("DELETE FROM t"));
    connection.rollback();
    expect(1, statement.executeUpdate("UPDATE t SET name = 'b' WHERE name IS NULL"));
    connection.commit();
    connection.setAutoCommit(true);
    expect(3, first(statement.executeQuery("SELECT count(name) FROM t")).getInt(1));
  }

  static void readChunks(Statement statement) throws SQLException {
    int count = 0;
    for (ResultSet rows = statement.executeQuery("SELECT * FROM big ORDER BY n"); rows.next(); ) {
      expect(++count, rows.getInt("N"));
    }
    expect(50000, count);
  }

  static void failAndTimeOut(Statement statement) throws SQLException {
    statement.setQueryTimeout(1);
    for (var failing : Map.of("SELECT * FROM missing", "42S02", "SELECT pg_sleep(10000)", "57014").entrySet()) {
      try {
        statement.execute(failing.getKey());
        throw new AssertionError(failing.getKey() + " has run");
      } catch (SQLException error) {
        expect(failing.getValue(), error.getSQLState());
      }
    }
    statement.setQueryTimeout(0);
  }
}

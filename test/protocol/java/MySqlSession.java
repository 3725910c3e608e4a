import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.Statement;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;

/** Connector/J, unmodified. Each part ends the program if an answer is not MySQL's. */
public final class MySqlSession {
  /** The address has its own options already: one run each for texts and for the binary protocol. */
  public static void main(String[] arguments) throws Exception {
    try (Connection connection = DriverManager.getConnection(arguments[0])) {
      readColumns(connection);
      readValues(connection);
      writeValues(connection);
      writeBatch(connection);
      readInParts(connection);
      readErrors(connection);
      changeSession(connection);
    }
    System.out.println("done");
  }

  private static void check(Object found, Object wanted) {
    if (!wanted.equals(found)) throw new AssertionError("found " + found + ", wanted " + wanted);
  }

  private static List<Object> ask(Connection connection, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; ++i) statement.setObject(i + 1, values[i]);
      List<Object> found = new ArrayList<>();
      try (ResultSet rows = statement.executeQuery()) {
        int count = rows.getMetaData().getColumnCount();
        while (rows.next()) {
          for (int i = 1; i <= count; ++i) found.add(rows.getObject(i));
        }
      }
      return found;
    }
  }

  private static void readColumns(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT id AS number, name, price FROM items")) {
      ResultSetMetaData columns = rows.getMetaData();
      check(columns.getColumnLabel(1), "number");
      check(columns.getColumnName(1), "id");
      check(columns.getTableName(1), "items");
      check(columns.getCatalogName(1), "shop");
      check(columns.getColumnType(1), Types.INTEGER);
      check(columns.isNullable(1), ResultSetMetaData.columnNoNulls);
      check(columns.getColumnType(2), Types.VARCHAR);
      check(columns.getColumnDisplaySize(2), 20);
      check(columns.getColumnType(3), Types.DECIMAL);
      check(columns.getPrecision(3), 8);
      check(columns.getScale(3), 2);
      check(columns.isNullable(3), ResultSetMetaData.columnNullable);
    }
  }

  private static void readValues(Connection connection) throws SQLException {
    check(ask(connection, "SELECT i2, i8, f4, f8 FROM kinds"), List.of(-2, Long.MAX_VALUE, 0.5f, 1e20));
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT b, d, ts6, t, x FROM kinds")) {
      rows.next();
      check(rows.getBoolean(1), true);
      check(rows.getObject(2, LocalDate.class), LocalDate.of(2024, 2, 29));
      check(rows.getObject(3, LocalDateTime.class), LocalDateTime.of(2024, 2, 29, 1, 2, 3, 4000));
      check(rows.getTime(4).toString(), "01:02:03");
      check(rows.getBytes(5).length, 2);
    }
    check(ask(connection, "SELECT id FROM items WHERE name = ? AND id > ?", "grüße", 1L), List.of(3));
    check(
        ask(connection, "SELECT i2 FROM kinds WHERE ts = ?", LocalDateTime.of(2024, 2, 29, 1, 2, 3)),
        List.of(-2));
  }

  private static void writeValues(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO orders (item) VALUES (?)", Statement.RETURN_GENERATED_KEYS)) {
      insert.setInt(1, 2);
      check(insert.executeUpdate(), 1);
      try (ResultSet keys = insert.getGeneratedKeys()) {
        check(keys.next(), true);
        check(ask(connection, "SELECT item FROM orders WHERE id = ?", keys.getLong(1)), List.of(2));
      }
    }
    connection.rollback();
    check(ask(connection, "SELECT id FROM orders"), List.of());
    connection.setAutoCommit(true);
  }

  private static void writeBatch(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    try (PreparedStatement insert = connection.prepareStatement("INSERT INTO items VALUES (?, ?, ?)")) {
      for (int i = 40; i < 50; ++i) {
        insert.setInt(1, i);
        insert.setString(2, "item " + i);
        insert.setBigDecimal(3, new BigDecimal("0.25"));
        insert.addBatch();
      }
      check(insert.executeBatch().length, 10);
    }
    check(
        ask(connection, "SELECT sum(price) FROM items WHERE id >= 40"),
        List.of(new BigDecimal("2.50")));
    connection.rollback();
    connection.setAutoCommit(true);
  }

  /** By a cursor, if the address has useCursorFetch. */
  private static void readInParts(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.setFetchSize(4);
      int count = 0;
      try (ResultSet rows = statement.executeQuery("SELECT a.id FROM items a, items b, items c")) {
        while (rows.next()) ++count;
      }
      check(count, 27);
    }
  }

  private static void readErrors(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate("INSERT INTO items VALUES (1, 'again', 0)");
      throw new AssertionError("a key was taken twice");
    } catch (SQLIntegrityConstraintViolationException error) {
      check(error.getErrorCode(), 1062);
      check(error.getSQLState(), "23000");
    }
    try {
      ask(connection, "SELECT nothing FROM items");
      throw new AssertionError("a column came from nowhere");
    } catch (SQLException error) {
      check(error.getErrorCode(), 1054);
      check(error.getSQLState(), "42S22");
    }
  }

  private static void changeSession(Connection connection) throws SQLException {
    connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    check(connection.getTransactionIsolation(), Connection.TRANSACTION_REPEATABLE_READ);
    connection.setReadOnly(true);
    check(ask(connection, "SELECT name FROM items WHERE id = 1"), List.of("apple"));
    connection.setReadOnly(false);
    connection.setCatalog("public");
    check(ask(connection, "SELECT database()"), List.of("public"));
    connection.setCatalog("shop");
    check(connection.isValid(5), true);
  }
}

import java.math.BigDecimal;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The JDBC driver that the address names works with the tables of mysql_kinds.sql. */
public final class MySqlJdbc {
  interface Work {
    void run(Connection connection) throws Exception;
  }

  public static void main(String[] arguments) {
    part(arguments[0], "types", MySqlJdbc::types);
    part(arguments[0], "batches", MySqlJdbc::batches);
    part(arguments[0], "savepoints", MySqlJdbc::savepoints);
    part(arguments[0], "updatable_rows", MySqlJdbc::updatableRows);
    part(arguments[0], "procedures", MySqlJdbc::procedures);
    part(arguments[0], "tables", MySqlJdbc::tables);
    part(arguments[0], "keys", MySqlJdbc::keys);
  }

  private static void part(String address, String name, Work work) {
    Parts.part(name, () -> {
      try (Connection connection = DriverManager.getConnection(address)) {
        connection.createStatement().execute("DELETE FROM items");
        work.run(connection);
      }
    });
  }

  /** A text for each row: the named columns, with spaces between them. */
  private static List<String> read(ResultSet rows, String... columns) throws SQLException {
    List<String> found = new ArrayList<>();
    while (rows.next()) {
      List<String> values = new ArrayList<>();
      for (String column : columns) values.add(rows.getString(column));
      found.add(String.join(" ", values));
    }
    return found;
  }

  private static List<String> items(Connection connection) throws SQLException {
    return read(connection.createStatement().executeQuery("SELECT * FROM items ORDER BY id"), "name", "stock");
  }

  private static void types(Connection connection) throws SQLException {
    String names = "flag, medium, big, price, single, wide, day, moment, span, name, raw, state";
    Object[] values = {
      true, -8388608, Long.MIN_VALUE, new BigDecimal("12345678901234567890.0123456789"), 0.5f, 1e100,
      LocalDate.of(2024, 2, 29), LocalDateTime.of(2024, 2, 29, 1, 2, 3, 4000), LocalTime.of(1, 2, 3),
      "it's \\ \"\uD83C\uDF4E\"", new byte[] {0, -1, '\''}, "paid",
    };
    PreparedStatement insert =
        connection.prepareStatement("INSERT INTO kinds (" + names + ") VALUES (?" + ", ?".repeat(values.length - 1) + ")");
    for (int i = 0; i < values.length; ++i) insert.setObject(i + 1, values[i]);
    Parts.check(insert.executeUpdate(), 1);
    ResultSet row = connection.prepareStatement("SELECT " + names + " FROM kinds WHERE id = LAST_INSERT_ID()").executeQuery();
    Parts.check(row.next(), true);
    for (int i = 0; i < values.length; ++i) Parts.check(row.getObject(i + 1, values[i].getClass()), values[i]);
    // The length in the column's definition makes it a Boolean.
    Parts.check(row.getObject("flag"), true);
  }

  private static void batches(Connection connection) throws SQLException {
    PreparedStatement insert =
        connection.prepareStatement("INSERT INTO items (name) VALUES (?)", Statement.RETURN_GENERATED_KEYS);
    for (String name : List.of("fig", "plum", "pear")) {
      insert.setString(1, name);
      insert.addBatch();
    }
    Parts.check(insert.executeBatch().length, 3);
    List<String> ids = new ArrayList<>();
    for (ResultSet keys = insert.getGeneratedKeys(); keys.next(); ) ids.add(keys.getString(1));
    Parts.check(ids, read(connection.createStatement().executeQuery("SELECT id FROM items ORDER BY id"), "id"));
  }

  private static void savepoints(Connection connection) throws Exception {
    connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
    Parts.check(connection.getTransactionIsolation(), Connection.TRANSACTION_SERIALIZABLE);
    connection.setAutoCommit(false);
    Statement statement = connection.createStatement();
    statement.execute("INSERT INTO items (name) VALUES ('fig')");
    Savepoint before = connection.setSavepoint();
    statement.execute("UPDATE items SET stock = 5");
    SQLException error = Parts.failure(SQLException.class, () -> statement.execute("INSERT INTO orders (item) VALUES (0)"));
    Parts.check(error.getErrorCode() + " " + error.getSQLState(), "1452 23000");
    Parts.check(items(connection), List.of("fig 5"));
    connection.rollback(before);
    connection.commit();
    Parts.check(items(connection), List.of("fig 0"));
  }

  private static void updatableRows(Connection connection) throws SQLException {
    connection.createStatement().execute("INSERT INTO items (name) VALUES ('fig'), ('plum')");
    ResultSet rows = connection.createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE)
        .executeQuery("SELECT id, name, stock FROM items ORDER BY id");
    rows.next();
    rows.updateInt("stock", 3);
    rows.updateRow();
    rows.next();
    rows.deleteRow();
    Parts.check(items(connection), List.of("fig 3"));
  }

  private static void procedures(Connection connection) throws SQLException {
    connection.createStatement().execute(
        "CREATE PROCEDURE restock(IN what VARCHAR(20), INOUT amount INT, OUT total BIGINT) BEGIN"
            + " INSERT INTO items (name, stock) VALUES (what, amount); SET amount = amount * 2;"
            + " SELECT count(*) INTO total FROM items; SELECT name FROM items; END");
    CallableStatement call = connection.prepareCall("{call restock(?, ?, ?)}");
    call.setString(1, "fig");
    call.setInt(2, 4);
    call.registerOutParameter(2, Types.INTEGER);
    call.registerOutParameter(3, Types.BIGINT);
    Parts.check(call.execute(), true);
    Parts.check(read(call.getResultSet(), "name"), List.of("fig"));
    Parts.check(call.getInt(2) + " " + call.getLong(3), "8 1");
    DatabaseMetaData about = connection.getMetaData();
    Parts.check(read(about.getProcedures(connection.getCatalog(), null, "%"), "PROCEDURE_NAME"), List.of("restock"));
    Parts.check(
        read(about.getProcedureColumns(connection.getCatalog(), null, "restock", "%"), "COLUMN_NAME", "COLUMN_TYPE"),
        List.of("what 1", "amount 2", "total 4"));
  }

  private static void tables(Connection connection) throws SQLException {
    DatabaseMetaData about = connection.getMetaData();
    String catalog = connection.getCatalog();
    Parts.check(read(about.getCatalogs(), "TABLE_CAT").contains(catalog), true);
    Parts.check(
        read(about.getTables(catalog, null, "%", new String[] {"TABLE"}), "TABLE_NAME"), List.of("items", "kinds", "orders"));
    Parts.check(
        read(about.getColumns(catalog, null, "items", "%"),
            "COLUMN_NAME", "TYPE_NAME", "COLUMN_SIZE", "IS_NULLABLE", "IS_AUTOINCREMENT", "COLUMN_DEF", "REMARKS"),
        List.of("id INT 10 NO YES null ", "name VARCHAR 20 NO NO null On the label", "stock INT 10 NO NO 0 "));
    Parts.check(
        read(about.getColumns(catalog, null, "kinds", "p%"), "COLUMN_NAME", "TYPE_NAME"),
        List.of("price DECIMAL", "picture LONGBLOB"));
  }

  private static void keys(Connection connection) throws SQLException {
    DatabaseMetaData about = connection.getMetaData();
    String catalog = connection.getCatalog();
    Parts.check(read(about.getPrimaryKeys(catalog, null, "items"), "COLUMN_NAME", "PK_NAME"), List.of("id PRIMARY"));
    List<String> indexes = read(about.getIndexInfo(catalog, null, "items", true, true), "INDEX_NAME", "COLUMN_NAME");
    Parts.check(indexes.stream().sorted().toList(), List.of("PRIMARY id", "by_name name"));
    String[] columns = {"FK_NAME", "FKTABLE_NAME", "FKCOLUMN_NAME", "PKTABLE_NAME", "PKCOLUMN_NAME", "DELETE_RULE"};
    // Connector/J repeats a key that it reads from information_schema.
    Set<String> wanted = Set.of("ordered_item orders item items id " + DatabaseMetaData.importedKeyCascade);
    Parts.check(Set.copyOf(read(about.getImportedKeys(catalog, null, "orders"), columns)), wanted);
    Parts.check(Set.copyOf(read(about.getExportedKeys(catalog, null, "items"), columns)), wanted);
  }
}

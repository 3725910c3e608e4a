import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Derby's client against HeliosDB. Arguments: DRDA's port, the shared port, the password. */
public class DerbyJdbc {
  static String[] arguments;
  static Connection link;

  static Connection connect(String port, String database, String password) throws SQLException {
    return DriverManager.getConnection("jdbc:derby://127.0.0.1:" + port + "/" + database, "helios", password);
  }

  static Connection connect() throws SQLException {
    return connect(arguments[0], "helios", arguments[2]);
  }

  static int run(String sql) throws SQLException {
    try (Statement statement = link.createStatement()) {
      return statement.executeUpdate(sql);
    }
  }

  /** The named columns, or all: "a,b c,d". */
  static String show(ResultSet rows, String... columns) throws SQLException {
    List<String> lines = new ArrayList<>();
    while (rows.next()) {
      List<String> cells = new ArrayList<>();
      for (String column : columns) cells.add(rows.getString(column));
      for (int i = 1; columns.length == 0 && i <= rows.getMetaData().getColumnCount(); i++) cells.add(rows.getString(i));
      lines.add(String.join(",", cells));
    }
    rows.close();
    return String.join(" ", lines);
  }

  static String ask(Connection through, String sql) throws SQLException {
    try (Statement statement = through.createStatement()) {
      return show(statement.executeQuery(sql));
    }
  }

  static String ask(String sql) throws SQLException {
    return ask(link, sql);
  }

  static SQLException refusal(Parts.Work work) throws Exception {
    return Parts.failure(SQLException.class, work);
  }

  static void logins() throws Exception {
    Parts.check(link.getMetaData().getDatabaseProductName(), "HeliosDB");
    Parts.check(refusal(() -> connect(arguments[0], "helios", "wrong")).getSQLState(), "08004");
    SQLException missing = refusal(() -> connect(arguments[0], "nowhere;create=true", arguments[2]));
    Parts.check(missing.getSQLState() + missing.getMessage().contains("nowhere"), "08004true");
    Parts.check(refusal(() -> connect(arguments[0], "helios;shutdown=true", arguments[2])).getSQLState(), "08004");
    for (String port : List.of(arguments[0], arguments[1])) {
      for (String database : List.of("HELIOS", "helios;ssl=basic")) {
        try (Connection other = connect(port, database, arguments[2])) {
          String encrypted = ask(other, "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()");
          Parts.check(encrypted + other.isValid(30), database.contains("ssl") + "true");
        }
      }
    }
  }

  static void types() throws Exception {
    run("CREATE TABLE kinds (b BOOLEAN, s SMALLINT, i INT, l BIGINT, r REAL, f DOUBLE, n DECIMAL(31,4), c CHAR(4),"
        + " v VARCHAR(20), x VARCHAR(4) FOR BIT DATA, d DATE, t TIME, ts TIMESTAMP)");
    Object[] values = {true, -32768, -2147483648, Long.MAX_VALUE, 0.5f, -1e300,
        new BigDecimal("-123456789012345678901234567.0001"), "é   ", "grüße \uD83D\uDE00", new byte[] {0, -1},
        Date.valueOf("2024-02-29"), Time.valueOf("23:59:58"), Timestamp.valueOf("1999-12-31 01:02:03.000004")};
    PreparedStatement insert = link.prepareStatement("INSERT INTO kinds VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?)");
    Parts.check(insert.getParameterMetaData().getParameterType(4), Types.BIGINT);
    for (int i = 0; i < values.length; i++) insert.setObject(i + 1, values[i]);
    Parts.check(insert.executeUpdate(), 1);
    for (int i = 1; i <= values.length; i++) insert.setNull(i, insert.getParameterMetaData().getParameterType(i));
    insert.executeUpdate();
    ResultSet rows = link.createStatement().executeQuery("SELECT * FROM kinds ORDER BY i");
    ResultSetMetaData columns = rows.getMetaData();
    Parts.check(columns.getColumnName(7) + columns.getColumnTypeName(7) + columns.getPrecision(7)
        + columns.getScale(7) + columns.getTableName(7), "NDECIMAL314KINDS");
    rows.next();
    for (int i = 0; i < values.length; i++) Parts.check(rows.getObject(i + 1), values[i]);
    rows.next();
    for (int i = 1; i <= values.length; i++) Parts.check(rows.getObject(i), null);
    Parts.check(rows.next(), false);
    PreparedStatement find = link.prepareStatement("SELECT s FROM kinds WHERE l = ? AND ts = ?");
    find.setString(1, "9223372036854775807");
    find.setString(2, "1999-12-31-01.02.03.000004");
    Parts.check(show(find.executeQuery()), "-32768");
  }

  static void countsAndKeys() throws Exception {
    run("CREATE TABLE notes (id INT GENERATED ALWAYS AS IDENTITY (START WITH 7) PRIMARY KEY, n INT)");
    PreparedStatement insert = link.prepareStatement("INSERT INTO notes (n) VALUES (?)", Statement.RETURN_GENERATED_KEYS);
    insert.setInt(1, 0);
    insert.executeUpdate();
    Parts.check(show(insert.getGeneratedKeys()), "7");
    for (int n = 1; n <= 300; n++) {
      insert.setInt(1, n);
      insert.addBatch();
    }
    Parts.check(Arrays.stream(insert.executeBatch()).sum(), 300);
    Parts.check(run("UPDATE notes SET n = -n WHERE n > 100"), 200);
    Parts.check(run("DELETE FROM notes WHERE n > 1000"), 0);
  }

  static void longResults() throws Exception {
    String many = "SELECT g, REPEAT('x', 100) FROM generate_series(1, 60000) AS t(g)";
    ResultSet rows = link.createStatement().executeQuery(many);
    int count = 0;
    while (rows.next()) {
      Parts.check(rows.getInt(1) + rows.getString(2), ++count + "x".repeat(100));
      // Autocommit ends the transaction, and the cursor is held.
      if (count == 10) run("CREATE TABLE between_rows (a INT)");
    }
    Parts.check(count, 60000);
    rows = link.createStatement().executeQuery(many);
    rows.next();
    rows.close();
    Parts.check(ask("VALUES (REPEAT('a', 30000), REPEAT('b', 30000), REPEAT('c', 30000))").length(), 90002);
    Parts.check(ask("VALUES LENGTH('" + "y".repeat(70000) + "')"), "70000");
    Parts.check(ask("VALUES (" + "1, ".repeat(999) + "2)"), "1,".repeat(999) + "2");
    ResultSet failing = link.createStatement().executeQuery("SELECT 1 / (9000 - g) FROM generate_series(1, 9000) t(g)");
    Parts.check(refusal(() -> show(failing)).getSQLState(), "22012");
    Parts.check(ask("SELECT * FROM (WITH one(a) AS (VALUES 1) SELECT a FROM one) t"), "1");
  }

  static void largeObjects() throws Exception {
    run("CREATE TABLE large (id INT, b BLOB(2M), c CLOB(2M))");
    byte[] bytes = new byte[1 << 20];
    new Random(1).nextBytes(bytes);
    String text = "grüße \uD83D\uDE00".repeat(100_000);
    PreparedStatement insert = link.prepareStatement("INSERT INTO large VALUES (?, ?, ?)");
    insert.setInt(1, 1);
    insert.setBytes(2, bytes);
    insert.setString(3, text);
    insert.executeUpdate();
    insert.setInt(1, 2);
    insert.setBinaryStream(2, new ByteArrayInputStream(bytes), bytes.length);
    insert.setCharacterStream(3, new StringReader(text), text.length());
    insert.executeUpdate();
    run("INSERT INTO large VALUES (3, X'', ''), (4, NULL, NULL), (5, X'01', 'a')");
    ResultSet rows = link.createStatement().executeQuery("SELECT b, c FROM large ORDER BY id");
    rows.next();
    Parts.check(Arrays.equals(rows.getBytes(1), bytes) && rows.getString(2).equals(text), true);
    rows.next();
    Parts.check(rows.getBlob(1).length() + " " + rows.getClob(2).getSubString(1, text.length()).equals(text), "1048576 true");
    Parts.check(show(rows), ", null,null 01,a");
    Parts.check(ask("SELECT c || '!' FROM large WHERE id = 1").equals(text + "!"), true);
  }

  static void transactions() throws Exception {
    run("CREATE TABLE ledger (id INT PRIMARY KEY, n INT)");
    try (Connection other = connect()) {
      link.setAutoCommit(false);
      run("INSERT INTO ledger VALUES (1, 0)");
      refusal(() -> run("INSERT INTO ledger VALUES (2, 0), (1, 0)"));
      ResultSet open = link.createStatement().executeQuery("SELECT g FROM generate_series(1, 20000) t(g)");
      refusal(() -> link.prepareStatement("SELECT nothing"));
      refusal(() -> run("INSERT INTO ledger VALUES (1, 0)"));
      Parts.check(show(open).endsWith(" 19999 20000"), true);
      Savepoint savepoint = link.setSavepoint();
      run("INSERT INTO ledger VALUES (3, 0)");
      link.rollback(savepoint);
      Parts.check(ask(other, "SELECT id FROM ledger"), "");
      link.commit();
      run("DROP TABLE ledger");
      link.rollback();
      Parts.check(ask(other, "SELECT id FROM ledger"), "1");
      link.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      Parts.check(link.getTransactionIsolation(), Connection.TRANSACTION_REPEATABLE_READ);
      run("INSERT INTO ledger VALUES (4, 0)");
      other.createStatement().executeUpdate("UPDATE ledger SET n = 1");
      Parts.check(ask("SELECT n FROM ledger WHERE id = 1"), "0");
      Parts.check(refusal(() -> run("UPDATE ledger SET n = 2")).getSQLState(), "40001");
      Parts.check(ask("SELECT * FROM ledger"), "1,1");
      link.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
    } finally {
      link.rollback();
      link.setAutoCommit(true);
    }
  }

  static void schemas() throws Exception {
    run("CREATE SCHEMA shop");
    try (Connection other = connect()) {
      Parts.check(other.getSchema(), "PUBLIC");
      other.setAutoCommit(false);
      ask(other, "VALUES 1");
      other.setSchema("SHOP");
      other.rollback();
      Parts.check(other.getSchema(), "SHOP");
      other.rollback();
    }
  }

  static void errors() throws Exception {
    run("CREATE TABLE once (id INT NOT NULL PRIMARY KEY)");
    SQLException twice = refusal(() -> run("INSERT INTO once VALUES 1, 1"));
    // The client gives -SQLCODE - 1.
    Parts.check(twice.getSQLState() + " " + twice.getErrorCode(), "23505 802");
    Parts.check(twice.getMessage().startsWith("duplicate key value violates"), true);
    Parts.check(twice.getClass().getMethod("getConstraintName").invoke(twice), "ONCE_PKEY");
    Parts.check(refusal(() -> link.prepareStatement("SELECT * FROM nothing")).getSQLState(), "42704");
    Parts.check(refusal(() -> ask("SELECT nothing FROM once")).getSQLState(), "42703");
    Parts.check(refusal(() -> ask("VALUES 1 / 0")).getSQLState(), "22012");
    Statement slow = link.createStatement();
    slow.setQueryTimeout(1);
    Parts.check(refusal(() -> slow.executeQuery("VALUES pg_sleep(60)")).getSQLState(), "57014");
    Parts.check(ask("VALUES current_setting('statement_timeout')"), "0");
    Statement scrolling = link.createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_READ_ONLY);
    ResultSet rows = scrolling.executeQuery("VALUES 1, 2");
    Parts.check(rows.getType(), ResultSet.TYPE_FORWARD_ONLY);
    Parts.check(show(rows), "1 2");
  }

  static void metaData() throws Exception {
    run("CREATE SCHEMA meta");
    run("CREATE TABLE meta.parent (b INT NOT NULL, a INT NOT NULL, CONSTRAINT pk PRIMARY KEY (a, b))");
    run("CREATE TABLE meta.child (id BIGINT GENERATED BY DEFAULT AS IDENTITY, \"Price\" DECIMAL(8,2), name VARCHAR(9),"
        + " x INT, y INT, CONSTRAINT fk FOREIGN KEY (y, x) REFERENCES meta.parent ON DELETE CASCADE)");
    run("CREATE INDEX by_name ON meta.child (name DESC, id)");
    run("CREATE VIEW meta.names AS SELECT name FROM meta.child");
    DatabaseMetaData meta = link.getMetaData();
    Parts.check(show(meta.getTables(null, "META", "%", null), "TABLE_NAME", "TABLE_TYPE"), "CHILD,TABLE PARENT,TABLE NAMES,VIEW");
    Parts.check(show(meta.getTables(null, "ME_A", null, new String[] {"VIEW"}), "TABLE_NAME"), "NAMES");
    Parts.check(show(meta.getColumns(null, "META", "CHILD", "%"), "COLUMN_NAME", "DATA_TYPE", "COLUMN_SIZE",
        "DECIMAL_DIGITS", "IS_NULLABLE", "IS_AUTOINCREMENT", "ORDINAL_POSITION"),
        "ID,-5,19,0,NO,YES,1 Price,3,8,2,YES,NO,2 NAME,12,9,null,YES,NO,3 X,4,10,0,YES,NO,4 Y,4,10,0,YES,NO,5");
    Parts.check(show(meta.getPrimaryKeys(null, "META", "PARENT"), "COLUMN_NAME", "KEY_SEQ", "PK_NAME"), "A,1,PK B,2,PK");
    String[] keyColumns = {"PKCOLUMN_NAME", "FKCOLUMN_NAME", "DELETE_RULE", "UPDATE_RULE", "FK_NAME"};
    Parts.check(show(meta.getImportedKeys(null, "META", "CHILD"), keyColumns), "A,Y,0,3,FK B,X,0,3,FK");
    Parts.check(show(meta.getExportedKeys(null, "META", "PARENT"), keyColumns), "A,Y,0,3,FK B,X,0,3,FK");
    Parts.check(show(meta.getIndexInfo(null, "META", "CHILD", false, true), "COLUMN_NAME", "ASC_OR_DESC"), "NAME,D ID,A");
    Parts.check(show(meta.getIndexInfo(null, "META", "CHILD", true, true)), "");
    Parts.check(show(meta.getSchemas(), "TABLE_SCHEM").contains("META"), true);
    Parts.check(show(meta.getTableTypes()) + show(meta.getCatalogs()), "SYSTEM TABLE TABLE VIEW");
    Parts.check(show(meta.getTypeInfo(), "TYPE_NAME").startsWith("BIGINT CHAR DECIMAL"), true);
    Parts.check(meta.storesUpperCaseIdentifiers() + meta.getSearchStringEscape() + meta.getMaxTableNameLength()
        + meta.supportsBatchUpdates() + meta.supportsResultSetType(ResultSet.TYPE_SCROLL_INSENSITIVE), "true\\63truefalse");
    Parts.check(refusal(() -> meta.getProcedures(null, null, null)).getSQLState(), "0A000");
  }

  public static void main(String[] given) throws Exception {
    arguments = given;
    link = connect();
    Parts.part("logins", DerbyJdbc::logins);
    Parts.part("types", DerbyJdbc::types);
    Parts.part("countsAndKeys", DerbyJdbc::countsAndKeys);
    Parts.part("longResults", DerbyJdbc::longResults);
    Parts.part("largeObjects", DerbyJdbc::largeObjects);
    Parts.part("transactions", DerbyJdbc::transactions);
    Parts.part("schemas", DerbyJdbc::schemas);
    Parts.part("errors", DerbyJdbc::errors);
    Parts.part("metaData", DerbyJdbc::metaData);
  }
}

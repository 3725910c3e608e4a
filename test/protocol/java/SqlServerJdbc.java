import com.microsoft.sqlserver.jdbc.SQLServerBulkCopy;
import java.math.BigDecimal;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;

/** Microsoft's JDBC driver works with the tables of the fixture tds_site. */
public final class SqlServerJdbc {
  interface Work {
    void run(Connection connection, Statement statement) throws Exception;
  }

  static Connection connect(String options) throws SQLException {
    String url = "jdbc:sqlserver://" + System.getenv("DB_HOST") + ":" + System.getenv("DB_PORT");
    return DriverManager.getConnection(
        url + ";trustServerCertificate=true;" + options, System.getenv("DB_USER"), System.getenv("DB_PASSWORD"));
  }

  static void part(String name, String options, Work work) {
    Parts.part(name, () -> {
      try (Connection connection = connect(options); Statement statement = connection.createStatement()) {
        statement.execute("DELETE FROM items; DELETE FROM kinds");
        work.run(connection, statement);
      }
    });
  }

  static int number(Statement statement, String query) throws SQLException {
    ResultSet rows = statement.executeQuery(query);
    Parts.check(rows.next(), true);
    return rows.getInt(1);
  }

  static void roundTrip(Connection connection, Statement statement) throws Exception {
    String names = "id, flag, big, price, wide, day, moment, zoned, name, story, picture";
    Object[] values = {
      1, true, Long.MIN_VALUE, new BigDecimal("-12345678901234567890.0123456789"), 1e100, LocalDate.parse("2024-02-29"),
      LocalDateTime.parse("2024-02-29T01:02:03.000004"), OffsetDateTime.parse("2024-02-29T01:02:03Z"), "it's 🍎",
      "ä".repeat(9000), new byte[9000],
    };
    PreparedStatement insert =
        connection.prepareStatement("INSERT INTO kinds (" + names + ") VALUES (?" + ", ?".repeat(10) + ")");
    for (int i = 0; i < values.length; i++) insert.setObject(i + 1, values[i]);
    Parts.check(insert.executeUpdate(), 1);
    ResultSet rows = statement.executeQuery("SELECT " + names + " FROM kinds");
    Parts.check(rows.next(), true);
    for (int i = 0; i < values.length; i++) Parts.check(rows.getObject(i + 1, values[i].getClass()), values[i]);
    Parts.check(rows.getMetaData().getPrecision(4), 30);
  }

  // The driver goes from sp_executesql to sp_prepexec and then to sp_execute.
  static void batches(Connection connection, Statement statement) throws Exception {
    PreparedStatement insert = connection.prepareStatement("INSERT INTO items VALUES (?, N'x')");
    for (int round = 0; round < 3; round++) {
      for (int id = 0; id < 3; id++) {
        insert.setInt(1, 3 * round + id);
        insert.addBatch();
      }
      Parts.check(insert.executeBatch(), new int[] {1, 1, 1});
    }
    Parts.check(Parts.failure(SQLException.class, insert::executeUpdate).getErrorCode(), 2627);
    Parts.check(statement.executeUpdate("DELETE FROM items"), 9);
  }

  static void procedures(Connection connection, Statement statement) throws Exception {
    statement.execute("CREATE PROCEDURE jdbc_half @n int, @half decimal(5,1) OUTPUT AS SET @half = @n / 2.0; RETURN 4");
    CallableStatement call = connection.prepareCall("{? = call jdbc_half(?, ?)}");
    call.registerOutParameter(1, Types.INTEGER);
    call.registerOutParameter(3, Types.DECIMAL, 1);
    for (int round = 0; round < 3; round++) {
      call.setInt(2, 7);
      call.execute();
      Parts.check(call.getInt(1), 4);
      Parts.check(call.getDouble(3), 3.5);
    }
  }

  static void savepoints(Connection connection, Statement statement) throws Exception {
    connection.setAutoCommit(false);
    statement.execute("INSERT INTO items VALUES (1, N'kept')");
    Savepoint half = connection.setSavepoint();
    statement.execute("INSERT INTO items VALUES (2, N'gone')");
    connection.rollback(half);
    connection.commit();
    statement.execute("DELETE FROM items");
    connection.rollback();
    Parts.check(number(statement, "SELECT max(id) FROM items"), 1);
  }

  static void cursors(Connection connection, Statement statement) throws Exception {
    PreparedStatement query = connection.prepareStatement(
        "SELECT n FROM numbers WHERE n <= ? ORDER BY n", ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_READ_ONLY);
    query.setFetchSize(7);
    for (int last : new int[] {100, 30}) {
      query.setInt(1, last);
      ResultSet rows = query.executeQuery();
      Parts.check(rows.getMetaData().getColumnCount(), 1);
      for (int n = 1; n <= last; n++) Parts.check(rows.next() ? rows.getInt(1) : 0, n);
      Parts.check(rows.next(), false);
      for (int n = last; n >= 1; n--) Parts.check(rows.previous() ? rows.getInt(1) : 0, n);
      Parts.check(rows.previous(), false);
      Parts.check(rows.absolute(-3) ? rows.getInt(1) : 0, last - 2);
      Parts.check(rows.relative(-20) ? rows.getInt(1) : 0, last - 22);
      Parts.check(rows.last() ? rows.getRow() : 0, last);
    }
    // With selectMethod=cursor, plain statements get cursors too.
    Parts.check(number(statement, "SELECT count(*) FROM numbers"), 10000);
  }

  static void timeout(Connection connection, Statement statement) throws Exception {
    statement.setQueryTimeout(1);
    Parts.failure(SQLTimeoutException.class, () -> statement.executeQuery("SELECT n FROM slow"));
    statement.setQueryTimeout(0);
    Parts.check(number(statement, "SELECT 2"), 2);
  }

  static void bulkLoad(Connection connection, Statement statement) throws Exception {
    try (Connection source = connect(""); SQLServerBulkCopy load = new SQLServerBulkCopy(connection)) {
      load.setDestinationTableName("items");
      load.writeToServer(source.createStatement().executeQuery("SELECT n, CAST(n AS nvarchar(20)) FROM numbers"));
    }
    Parts.check(number(statement, "SELECT count(*) FROM items"), 10000);
  }

  static void metadata(Connection connection, Statement statement) throws Exception {
    DatabaseMetaData about = connection.getMetaData();
    ResultSet rows = about.getTables(null, "dbo", "item_", new String[] {"TABLE"});
    Parts.check(rows.next() ? rows.getString("TABLE_NAME") : null, "items");
    rows = about.getColumns(null, "dbo", "items", "na%");
    Parts.check(rows.next() ? rows.getInt("DATA_TYPE") : 0, Types.NVARCHAR);
    Parts.check(rows.getInt("COLUMN_SIZE"), 20);
    rows = about.getPrimaryKeys(null, "dbo", "items");
    Parts.check(rows.next() ? rows.getString("COLUMN_NAME") : null, "id");
    statement.execute("CREATE TABLE jdbc_notes (item int REFERENCES items (id) ON DELETE CASCADE)");
    rows = about.getImportedKeys(null, "dbo", "jdbc_notes");
    Parts.check(rows.next() ? rows.getString("PKTABLE_NAME") : null, "items");
    Parts.check(rows.getInt("DELETE_RULE"), DatabaseMetaData.importedKeyCascade);
  }

  public static void main(String[] arguments) {
    part("types", "", SqlServerJdbc::roundTrip);
    part("strict", "encrypt=strict;serverCertificate=" + System.getenv("DB_CERTIFICATE"), SqlServerJdbc::roundTrip);
    part("batches", "encrypt=false", SqlServerJdbc::batches);
    part("procedures", "", SqlServerJdbc::procedures);
    part("savepoints", "", SqlServerJdbc::savepoints);
    part("cursors", "selectMethod=cursor", SqlServerJdbc::cursors);
    part("metadata", "", SqlServerJdbc::metadata);
    part("timeout", "", SqlServerJdbc::timeout);
    part("bulk_load", "", SqlServerJdbc::bulkLoad);
  }
}

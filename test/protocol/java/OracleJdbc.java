import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.StringReader;
import java.math.BigDecimal;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.sql.*;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import oracle.jdbc.OraclePreparedStatement;
import oracle.jdbc.datasource.impl.OracleDataSource;

/** Oracle's thin JDBC driver works with the tables of the fixture oracle_site. */
public final class OracleJdbc {
  static final String INSERT = "INSERT INTO items VALUES (?, ?)";

  interface Work {
    void run(Connection link) throws Exception;
  }

  static OracleDataSource source(String url) throws SQLException {
    OracleDataSource source = new OracleDataSource();
    source.setURL("jdbc:oracle:thin:@" + url.formatted(System.getenv("DB_PORT")));
    source.setUser(System.getenv("DB_USER"));
    source.setPassword(System.getenv("DB_PASSWORD"));
    return source;
  }

  static void part(String name, Work work) {
    Parts.part(name, () -> {
      try (Connection link = source("localhost:%s/helios").getConnection()) {
        link.createStatement().execute("DELETE FROM items");
        link.createStatement().execute("DELETE FROM kinds");
        work.run(link);
      }
    });
  }

  static PreparedStatement bound(Connection link, String text, Object... values) throws SQLException {
    PreparedStatement statement = link.prepareStatement(text);
    for (int i = 0; i < values.length; i++) statement.setObject(i + 1, values[i]);
    return statement;
  }

  static ResultSet first(Connection link, String query) throws SQLException {
    ResultSet rows = link.createStatement().executeQuery(query);
    Parts.check(rows.next(), true);
    return rows;
  }

  static void types(Connection link) throws Exception {
    Timestamp moment = Timestamp.valueOf("2024-02-29 01:02:03.456789");
    OffsetDateTime zoned = OffsetDateTime.parse("2024-02-29T01:02:03.4+01:00");
    String name = "grüße 🍎".repeat(1100), names = "id, amount, price, wide, name, day, moment, zoned, span, code";
    Object[] row = {1, 1L << 62, new BigDecimal("-12.5"), 0.25, name, Date.valueOf("1999-12-31"), moment, zoned,
      Duration.ofHours(49), null};
    Parts.check(bound(link, "INSERT INTO kinds (" + names + ") VALUES (?" + ", ?".repeat(9) + ")", row).executeUpdate(), 1);
    ResultSet rows = first(link, "SELECT " + names + " FROM kinds");
    Parts.check(new Object[] {rows.getInt(1), rows.getLong(2), rows.getBigDecimal(3), rows.getDouble(4),
      rows.getString("name"), rows.getDate(6), rows.getTimestamp(7),
      rows.getObject(8, OffsetDateTime.class).withOffsetSameInstant(zoned.getOffset()),
      rows.getObject(9, Duration.class), rows.getString(10)}, row);
    ResultSetMetaData columns = rows.getMetaData();
    Parts.check(new Object[] {columns.getPrecision(3), columns.getScale(3), columns.getScale(2), columns.getPrecision(5),
      columns.getColumnTypeName(5)}, new Object[] {8, 2, -127, 9000, "VARCHAR2"});
  }

  static void tls(Connection plain) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null);
    try (FileInputStream file = new FileInputStream(System.getenv("DB_CERTIFICATE"))) {
      store.setCertificateEntry("server", CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    OracleDataSource source = source("tcps://localhost:%s/helios");
    source.setSSLContext(context);
    try (Connection link = source.getConnection()) {
      types(link);
    }
  }

  static void fetch(Connection link) throws Exception {
    PreparedStatement query = link.prepareStatement("SELECT n FROM numbers WHERE n <= ? ORDER BY n");
    Parts.check(query.getMetaData().getColumnName(1), "N");
    for (int count : new int[] {1000, 0, 10, 3}) {
      query.setInt(1, count);
      int last = 0;
      for (ResultSet rows = query.executeQuery(); rows.next(); ) Parts.check(rows.getInt(1), ++last);
      Parts.check(last, count);
    }
    String tooLong = "SELECT RPAD('x', 30000) || RPAD('y', 30000) FROM dual";
    Parts.check(Parts.failure(SQLException.class, () -> first(link, tooLong)).getErrorCode(), 1489);
    for (int i = 0; i < 1100; i++) first(link, "SELECT 1 FROM dual").getStatement().close();
  }

  static void arrays(Connection link) throws Exception {
    PreparedStatement load = link.prepareStatement(INSERT);
    for (int[] keys : new int[][] {{1, 2, 3}, {4, 5, 6}, {7, 7, 8}}) {
      for (int key : keys) {
        load.setInt(1, key);
        load.setString(2, "a");
        load.addBatch();
      }
      if (keys[0] < 7) Parts.check(load.executeBatch(), new int[] {1, 1, 1});
    }
    Parts.check(Parts.failure(BatchUpdateException.class, load::executeBatch).getUpdateCounts(), new int[] {1});
    load.setInt(1, 9);
    load.setString(2, "b");
    Parts.check(load.executeUpdate(), 1);
  }

  static void lobs(Connection link) throws Exception {
    // The driver damages pairs of surrogates at the ends of its buffers.
    String story = "ä€".repeat(75000) + "🍎";
    byte[] picture = new byte[200000];
    Arrays.fill(picture, 7, 199000, (byte) -1);
    PreparedStatement insert = bound(link, "INSERT INTO kinds (story, id, picture) VALUES (?, ?, ?)", story, 1, picture);
    insert.executeUpdate();
    Clob clob = link.createClob();
    clob.setString(1, story);
    Blob blob = link.createBlob();
    blob.setBytes(1, picture);
    insert.setClob(1, clob);
    insert.setInt(2, 2);
    insert.setBlob(3, blob);
    insert.executeUpdate();
    clob.free();
    insert.setCharacterStream(1, new StringReader(story));
    insert.setInt(2, 3);
    insert.setBinaryStream(3, new ByteArrayInputStream(picture));
    insert.executeUpdate();
    for (int id = 1; id <= 3; id++) {
      ResultSet rows = first(link, "SELECT story, picture, id FROM kinds WHERE id = " + id);
      Parts.check(rows.getString(1).equals(story), true);
      Parts.check(rows.getClob(1).getSubString(150000, 3), "€🍎");
      Parts.check(new Object[] {rows.getBytes(2), rows.getInt(3)}, new Object[] {picture, id});
    }
  }

  static void outputs(Connection link) throws Exception {
    OraclePreparedStatement insert = (OraclePreparedStatement) bound(link, INSERT + " RETURNING name INTO ?", 1, "ä");
    insert.registerReturnParameter(3, Types.VARCHAR);
    for (String given : new String[] {"ä", "b", "longer"}) {
      insert.setInt(1, given.charAt(0));
      insert.setString(2, given);
      insert.executeUpdate();
      ResultSet returned = insert.getReturnResultSet();
      Parts.check(new Object[] {returned.next(), returned.getString(1)}, new Object[] {true, given});
    }
    CallableStatement block = link.prepareCall("BEGIN ? := ?; END;");
    block.registerOutParameter(1, Types.VARCHAR);
    for (String given : new String[] {"ä", null, "b"}) {
      block.setString(2, given);
      block.execute();
      Parts.check(block.getString(1), given);
    }
    CallableStatement open = link.prepareCall("BEGIN OPEN ? FOR SELECT id, name FROM items WHERE id = 228; END;");
    open.registerOutParameter(1, Types.REF_CURSOR);
    open.execute();
    ResultSet rows = open.getObject(1, ResultSet.class);
    Parts.check(new Object[] {rows.next(), rows.getString(2), rows.next()}, new Object[] {true, "ä", false});
  }

  static void transactions(Connection link) throws Exception {
    bound(link, INSERT, 1, "a").executeUpdate();
    link.setAutoCommit(false);
    bound(link, INSERT, 2, "a").executeUpdate();
    link.commit();
    bound(link, INSERT, 4, "a").executeUpdate();
    Parts.check(Parts.failure(SQLException.class, bound(link, INSERT, 4, "a")::execute).getErrorCode(), 1);
    Parts.check(Parts.failure(SQLException.class, bound(link, "SELEKT ?", 1)::execute).getErrorCode(), 900);
    PreparedStatement again = bound(link, INSERT, 4, "a");
    for (int key : new int[] {5, 6}) {
      Parts.check(Parts.failure(SQLException.class, again::execute).getErrorCode(), 1);
      again.setInt(1, key);
      Parts.check(again.executeUpdate(), 1);
    }
    link.rollback();
    Parts.check(first(link, "SELECT SUM(id) FROM items").getInt(1), 3);
  }

  static void timeout(Connection link) throws Exception {
    Statement statement = link.createStatement();
    statement.setQueryTimeout(1);
    Parts.check(Parts.failure(SQLException.class, () -> statement.executeQuery("SELECT n FROM slow")).getErrorCode(), 1013);
    Parts.check(link.isValid(0), true);
  }

  static void logins(Connection link) throws Exception {
    Parts.check(link.getMetaData().getDatabaseProductVersion().contains("HeliosDB"), true);
    link.setClientInfo("OCSID.MODULE", "from java");
    Parts.check(first(link, "SELECT current_setting('application_name') FROM dual").getString(1), "from java");
    source("localhost:%s:HELIOS").getConnection().close();
    Parts.check(Parts.failure(SQLException.class, source("localhost:%s/missing")::getConnection).getErrorCode(), 12514);
    Parts.check(Parts.failure(SQLException.class, () -> source("localhost:%s/helios").getConnection("a", "b")).getErrorCode(), 1017);
  }

  /** The named columns of all rows, in one text. */
  static String listed(ResultSet rows, String... columns) throws SQLException {
    StringBuilder text = new StringBuilder();
    while (rows.next()) {
      for (String column : columns) text.append(rows.getString(column)).append(' ');
    }
    return text.toString().trim();
  }

  static void dictionary(Connection link) throws Exception {
    Statement plain = link.createStatement();
    plain.execute("CREATE TABLE parts (item NUMBER(9) CONSTRAINT of_item REFERENCES items, label VARCHAR2(7))");
    try {
      plain.execute("CREATE INDEX by_label ON parts (label)");
      plain.execute("GRANT SELECT ON parts TO PUBLIC");
      plain.execute("CREATE OR REPLACE PROCEDURE twice (a NUMBER, b OUT VARCHAR2) IS BEGIN b := a * 2; END;");
      DatabaseMetaData meta = link.getMetaData();
      Parts.check(listed(meta.getSchemas(null, "PUB%"), "TABLE_SCHEM"), "PUBLIC");
      Parts.check(listed(meta.getTables(null, "PUBLIC", "PAR%", null), "TABLE_NAME", "TABLE_TYPE"), "PARTS TABLE");
      Parts.check(listed(meta.getColumns(null, "PUBLIC", "PARTS", "%"), "COLUMN_NAME", "TYPE_NAME", "COLUMN_SIZE"),
          "ITEM NUMBER 9 LABEL VARCHAR2 7");
      Parts.check(listed(meta.getPrimaryKeys(null, "PUBLIC", "ITEMS"), "COLUMN_NAME"), "ID");
      Parts.check(listed(meta.getImportedKeys(null, "PUBLIC", "PARTS"), "FK_NAME", "PKTABLE_NAME"), "OF_ITEM ITEMS");
      Parts.check(listed(meta.getExportedKeys(null, "PUBLIC", "ITEMS"), "FKCOLUMN_NAME"), "ITEM");
      Parts.check(listed(meta.getIndexInfo(null, "PUBLIC", "PARTS", false, true), "INDEX_NAME"), "null BY_LABEL");
      Parts.check(listed(meta.getTablePrivileges(null, "PUBLIC", "PARTS"), "GRANTEE", "PRIVILEGE"), "PUBLIC SELECT");
      Parts.check(listed(meta.getProcedures(null, "PUBLIC", "TWICE"), "PROCEDURE_NAME"), "TWICE");
      Parts.check(listed(meta.getProcedureColumns(null, "PUBLIC", "TWICE", "%"), "COLUMN_NAME", "COLUMN_TYPE"),
          "A 1 B 4");
      Parts.check(listed(meta.getTypeInfo(), "TYPE_NAME", "PRECISION").contains("VARCHAR2 32767"), true);
      CallableStatement call = link.prepareCall("{call twice(?, ?)}");
      call.setInt(1, 21);
      call.registerOutParameter(2, Types.VARCHAR);
      call.execute();
      Parts.check(call.getString(2), "42");
    } finally {
      plain.execute("DROP TABLE parts");
    }
  }

  /** All generated keys, in one text. */
  static String keysOf(Statement statement) throws SQLException {
    StringBuilder text = new StringBuilder();
    for (ResultSet rows = statement.getGeneratedKeys(); rows.next(); ) {
      for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) text.append(rows.getString(i)).append(' ');
    }
    return text.toString().trim();
  }

  static void keys(Connection link) throws Exception {
    Statement plain = link.createStatement();
    plain.execute("CREATE TABLE notes (id NUMBER(19) GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY,"
        + " label VARCHAR2(9), day DATE DEFAULT DATE '2024-02-29', body CLOB)");
    try {
      String insert = "insert into notes (label) values (?)";
      PreparedStatement named = link.prepareStatement(insert, new String[] {"ID"});
      for (String id : new String[] {"1", "2"}) {
        named.setString(1, "a");
        Parts.check(new Object[] {named.executeUpdate(), keysOf(named)}, new Object[] {1, id});
      }
      named.executeUpdate();
      ResultSet key = named.getGeneratedKeys();
      Parts.check(new Object[] {key.next(), key.getObject(1), key.getLong(1)}, new Object[] {true, new BigDecimal(3), 3L});
      for (String label : new String[] {"b", "c"}) {
        named.setString(1, label);
        named.addBatch();
      }
      Parts.check(new Object[] {named.executeBatch(), keysOf(named)}, new Object[] {new int[] {1, 1}, "4 5"});
      PreparedStatement indexed = link.prepareStatement(insert, new int[] {2, 1, 3});
      indexed.setString(1, "ä");
      indexed.executeUpdate();
      Parts.check(keysOf(indexed), "ä 6 2024-02-29 00:00:00");
      plain.executeUpdate("INSERT INTO public.\"NOTES\"(label) VALUES ('d')", new String[] {"id"});
      Parts.check(keysOf(plain), "7");
      Parts.check(Parts.failure(SQLException.class,
          () -> plain.executeUpdate("INSERT INTO missing VALUES (1)", new String[] {"ID"})).getErrorCode(), 942);
      PreparedStatement any = link.prepareStatement(insert, Statement.RETURN_GENERATED_KEYS);
      any.setString(1, "e");
      any.executeUpdate();
      Parts.check(keysOf(any), first(link, "SELECT ROWID FROM notes WHERE label = 'e'").getString(1));
    } finally {
      link.createStatement().execute("DROP TABLE notes");
    }
  }

  public static void main(String[] arguments) {
    part("types", OracleJdbc::types);
    part("tls", OracleJdbc::tls);
    part("fetch", OracleJdbc::fetch);
    part("arrays", OracleJdbc::arrays);
    part("lobs", OracleJdbc::lobs);
    part("outputs", OracleJdbc::outputs);
    part("transactions", OracleJdbc::transactions);
    part("timeout", OracleJdbc::timeout);
    part("dictionary", OracleJdbc::dictionary);
    part("keys", OracleJdbc::keys);
    part("logins", OracleJdbc::logins);
  }
}

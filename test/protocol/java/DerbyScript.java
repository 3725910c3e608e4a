import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Gives each line of a script to HeliosDB and to a Derby in this process. Prints a line for each: the
 * statement and both answers, with tabs between them. Arguments: HeliosDB's URL, the script.
 */
public class DerbyScript {
  static String show(Object value) {
    if (value instanceof Number) return new BigDecimal(value.toString()).stripTrailingZeros().toPlainString();
    if (value instanceof byte[] bytes) return java.util.HexFormat.of().formatHex(bytes);
    return value instanceof String ? "'" + value + "'" : String.valueOf(value);
  }

  static String answer(Connection link, String sql) {
    try (Statement statement = link.createStatement()) {
      if (!statement.execute(sql)) return "changed " + statement.getUpdateCount();
      ResultSet rows = statement.getResultSet();
      int count = rows.getMetaData().getColumnCount();
      StringBuilder text = new StringBuilder();
      for (int i = 1; i <= count; i++) text.append(rows.getMetaData().getColumnLabel(i)).append(' ');
      while (rows.next()) {
        for (int i = 1; i <= count; i++) text.append(i == 1 ? "| " : ", ").append(show(rows.getObject(i)));
      }
      return text.toString();
    } catch (SQLException error) {
      return "error " + error.getSQLState() + " " + error.getMessage().replaceAll("\\s", " ");
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Connection helios = DriverManager.getConnection(arguments[0]);
        Connection derby = DriverManager.getConnection("jdbc:derby:memory:reference;create=true")) {
      for (String sql : Files.readAllLines(Path.of(arguments[1]))) {
        if (sql.isBlank() || sql.startsWith("--")) continue;
        System.out.println(sql + "\t" + answer(helios, sql) + "\t" + answer(derby, sql));
      }
    }
  }
}

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Prints the first value of a query. Arguments: URL, user, password, query. */
public class OneValue {
  public static void main(String[] arguments) throws SQLException {
    try (Connection link = DriverManager.getConnection(arguments[0], arguments[1], arguments[2]);
        ResultSet rows = link.createStatement().executeQuery(arguments[3])) {
      rows.next();
      System.out.println(rows.getObject(1));
    }
  }
}

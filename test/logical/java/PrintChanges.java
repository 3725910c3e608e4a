import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Properties;

/**
 * Prints each change that Debezium's PostgreSQL connector reports as a line of JSON. A line of input
 * stops the engine, and the next starts a new one. Arguments: offsets file, host, port, user, database.
 */
public class PrintChanges {
  public static void main(String[] arguments) throws Exception {
    Properties settings = new Properties();
    settings.put("name", "test");
    settings.put("topic.prefix", "test");
    settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
    settings.put("plugin.name", "pgoutput");
    settings.put("offset.storage.file.filename", arguments[0]);
    settings.put("offset.flush.interval.ms", "0");
    settings.put("database.hostname", arguments[1]);
    settings.put("database.port", arguments[2]);
    settings.put("database.user", arguments[3]);
    settings.put("database.dbname", arguments[4]);
    settings.put("converter.schemas.enable", "false");
    settings.put("decimal.handling.mode", "string");
    settings.put("tombstones.on.delete", "false");
    settings.put("poll.interval.ms", "20");

    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    do {
      Thread runner;
      try (DebeziumEngine<ChangeEvent<String, String>> engine =
          DebeziumEngine.create(Json.class)
              .using(settings)
              .notifying(event -> System.out.println(event.value()))
              .using((succeeded, message, error) -> {
                if (succeeded) return;
                error.printStackTrace();
                System.exit(1);
              })
              .build()) {
        runner = new Thread(engine);
        runner.start();
        input.readLine();
      }
      runner.join();
      System.out.println("stopped");
    } while (input.readLine() != null);
  }
}

import java.util.Arrays;
import java.util.Objects;

/** Runs the parts of a program. Prints a line for each: its name, a tab, and "ok" or what went wrong. */
final class Parts {
  interface Work {
    void run() throws Exception;
  }

  static void part(String name, Work work) {
    String outcome = "ok";
    try {
      work.run();
    } catch (Exception | AssertionError error) {
      outcome = error + " " + error.getCause() + " " + Arrays.toString(error.getStackTrace());
    }
    System.out.println(name + "\t" + outcome.replaceAll("\\s", " "));
  }

  static void check(Object found, Object wanted) {
    if (!Objects.deepEquals(found, wanted)) throw new AssertionError("found " + found + ", wanted " + wanted);
  }

  /** Returns the exception that `work` must throw. */
  static <T extends Exception> T failure(Class<T> kind, Work work) throws Exception {
    try {
      work.run();
    } catch (Exception error) {
      if (!kind.isInstance(error)) throw error;
      return kind.cast(error);
    }
    throw new AssertionError("no " + kind.getSimpleName());
  }
}

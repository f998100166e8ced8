import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.util.ToolRunner;

/**
 * SharedShell OUT ERR: runs commands of Hadoop's shell in one JVM. A request on the standard input is the number of arguments and
 * the arguments, each followed by NUL. The command's output goes to the two files, and the response is a line with its exit code.
 */
public class SharedShell {
  public static void main(String[] files) throws Exception {
    Scanner requests = new Scanner(System.in, StandardCharsets.UTF_8).useDelimiter("\0");
    PrintStream responses = System.out, errors = System.err;
    while (requests.hasNext()) {
      String[] arguments = new String[Integer.parseInt(requests.next())];
      for (int i = 0; i < arguments.length; i++) arguments[i] = requests.next();
      int code;
      try (PrintStream out = new PrintStream(files[0], "UTF-8"); PrintStream err = new PrintStream(files[1], "UTF-8")) {
        System.setOut(out);
        System.setErr(err);
        code = ToolRunner.run(new Configuration(), new FsShell(), arguments);
        // Each command gets a new client, as it would in its own process.
        FileSystem.closeAll();
      } finally {
        System.setErr(errors);
      }
      responses.println(code & 0xff);
    }
    System.exit(0);
  }
}

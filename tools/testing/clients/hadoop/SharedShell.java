import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.security.Permission;
import java.security.PrivilegedExceptionAction;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.util.ToolRunner;

/**
 * SharedShell OUT ERR: runs Hadoop's command-line tools in one JVM. A request on the standard input is the tool's class, a
 * configuration directory, a user, the number of arguments and the arguments, each followed by NUL. "-" stands for the directory in
 * the class path, and for the JVM's user. The tool's output goes to the two files, and the response is a line with its exit code.
 * A tool that asks a question reads "y". All tools but FsShell call System.exit, so they need -Djava.security.manager=allow.
 */
@SuppressWarnings("removal")
public class SharedShell {
  static final Map<String, ClassLoader> LOADERS = new HashMap<>(Map.of("-", SharedShell.class.getClassLoader()));

  /** Thrown in place of System.exit. */
  static class Exit extends Error {
    final int code;

    Exit(int code) { this.code = code; }
  }

  public static void main(String[] files) throws Exception {
    Scanner requests = new Scanner(System.in, StandardCharsets.UTF_8).useDelimiter("\0");
    PrintStream responses = System.out, errors = System.err;
    boolean interceptsExit = "allow".equals(System.getProperty("java.security.manager"));
    if (interceptsExit) System.setSecurityManager(new SecurityManager() {
      @Override public void checkPermission(Permission permission) {}
      @Override public void checkPermission(Permission permission, Object context) {}
      @Override public void checkExit(int code) { throw new Exit(code); }
    });
    while (requests.hasNext()) {
      String tool = requests.next(), directory = requests.next(), name = requests.next();
      String[] arguments = new String[Integer.parseInt(requests.next())];
      for (int i = 0; i < arguments.length; i++) arguments[i] = requests.next();
      // Configuration finds the site files through this loader.
      if (!LOADERS.containsKey(directory)) LOADERS.put(directory, new URLClassLoader(new URL[] {new File(directory).toURI().toURL()}));
      Thread.currentThread().setContextClassLoader(LOADERS.get(directory));
      UserGroupInformation user = name.equals("-") ? UserGroupInformation.getLoginUser() : UserGroupInformation.createRemoteUser(name);
      int code;
      try (PrintStream out = new PrintStream(files[0], "UTF-8"); PrintStream err = new PrintStream(files[1], "UTF-8")) {
        System.setIn(new ByteArrayInputStream("y\n".getBytes(StandardCharsets.UTF_8)));
        System.setOut(out);
        System.setErr(err);
        code = user.doAs((PrivilegedExceptionAction<Integer>) () -> run(tool, arguments));
        // Each command gets a new client, as it would in its own process.
        FileSystem.closeAll();
      } finally {
        System.setErr(errors);
      }
      responses.println(code & 0xff);
    }
    if (interceptsExit) System.setSecurityManager(null);
    System.exit(0);
  }

  static int run(String tool, String[] arguments) throws Exception {
    // The shell's main fails the second time, because it requires the site files that classes have registered since the first.
    if (tool.equals(FsShell.class.getName())) return ToolRunner.run(new Configuration(), new FsShell(), arguments);
    try {
      Class.forName(tool).getMethod("main", String[].class).invoke(null, (Object) arguments);
      return 0;
    } catch (InvocationTargetException thrown) {
      if (thrown.getCause() instanceof Exit exit) return exit.code;
      System.err.print("Exception in thread \"main\" ");
      thrown.getCause().printStackTrace();
      return 1;
    }
  }
}

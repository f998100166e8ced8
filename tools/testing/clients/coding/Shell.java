import java.util.Arrays;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.tools.DebugAdmin;
import org.apache.hadoop.hdfs.tools.ECAdmin;
import org.apache.hadoop.util.Tool;
import org.apache.hadoop.util.ToolRunner;

/** Runs each argument as a command of `hdfs`, such as "dfs -ls /", in one JVM. Stops at the first that fails. */
public class Shell {
  public static void main(String[] commands) throws Exception {
    for (String command : commands) {
      String[] words = command.split(" ");
      Configuration conf = new HdfsConfiguration();
      // A cached file system would keep the settings of an earlier command.
      conf.setBoolean("fs.hdfs.impl.disable.cache", true);
      Tool tool = switch (words[0]) {
        case "dfs" -> new FsShell(conf);
        case "ec" -> new ECAdmin(conf);
        case "debug" -> new DebugAdmin(conf);
        default -> throw new IllegalArgumentException(command);
      };
      if (ToolRunner.run(conf, tool, Arrays.copyOfRange(words, 1, words.length)) != 0) {
        System.err.println("failed: " + command);
        System.exit(1);
      }
    }
    System.exit(0);
  }
}

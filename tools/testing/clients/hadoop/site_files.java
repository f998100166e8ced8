import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.DFSConfigKeys;
import org.apache.hadoop.hdfs.HdfsConfiguration;

/** Prints what Hadoop reads from the directories of site_files.mjs, in the same form as that program. */
public class SiteFiles {
  public static void main(String[] args) throws Exception {
    List<String> keys = Files.readAllLines(Path.of(args[0], "keys"));
    for (int number = 0; number < Integer.parseInt(args[1]); number++) {
      // Hadoop's scripts put the configuration directory on the class path.
      URL directory = Path.of(args[0], "" + number).toUri().toURL();
      Configuration conf = new HdfsConfiguration();
      conf.setClassLoader(new URLClassLoader(new URL[] {directory}));
      StringBuilder lines = new StringBuilder();
      try {
        for (String key : keys) {
          String value = key.endsWith(".acl") || key.endsWith(".password") ? conf.get(key) : conf.getTrimmed(key);
          // A final property without a value hides hdfs-default.xml. Hadoop's code then has the same default.
          if (value == null && key.startsWith("dfs.block")) value = "" + DFSConfigKeys.DFS_BLOCK_SIZE_DEFAULT;
          if (value != null) lines.append(number + " " + key + "=" + value.replace("\n", "\\n") + "\n");
        }
      } catch (RuntimeException refusal) {
        lines = new StringBuilder(number + " refused\n");
      }
      System.out.write(lines.toString().getBytes(StandardCharsets.UTF_8));
    }
    System.out.flush();
  }
}

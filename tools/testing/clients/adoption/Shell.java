import java.util.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.crypto.key.KeyShell;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.tools.*;
import org.apache.hadoop.hdfs.tools.snapshot.*;
import org.apache.hadoop.util.*;

/**
 * Shell.java COMMAND ARGUMENTS...: runs a client command of `hdfs`, with any version of Hadoop. Shell.java -: runs each line of the
 * standard input in this one JVM, and ends its output with a line "exit CODE".
 */
public class Shell {
  public static void main(String[] args) throws Exception {
    // This binds the log to the real standard error.
    Configuration conf = new HdfsConfiguration();
    if (!args[0].equals("-")) System.exit(run(conf, args));
    System.setErr(System.out);
    for (Scanner in = new Scanner(System.in); in.hasNextLine(); ) System.out.println("\nexit " + run(conf, in.nextLine().split(" ")));
    System.exit(0);
  }

  static int run(Configuration shared, String[] words) {
    shared.size(); // Reads the files once for all copies.
    Configuration conf = new Configuration(shared);
    try {
      return ToolRunner.run(conf, tool(words[0], conf), Arrays.copyOfRange(words, 1, words.length));
    } catch (Exception error) {
      System.err.println(error);
      return 1;
    }
  }

  static Tool tool(String command, Configuration conf) throws Exception {
    switch (command) {
      case "dfs": return new FsShell();
      case "dfsadmin": return new DFSAdmin();
      case "haadmin": return new DFSHAAdmin();
      case "fsck": return new DFSck(conf);
      case "cacheadmin": return new CacheAdmin(conf);
      case "crypto": return new CryptoAdmin(conf);
      case "key": return new KeyShell();
      case "storagepolicies": return new StoragePolicyAdmin(conf);
      case "snapshotDiff": return new SnapshotDiff();
      case "lsSnapshottableDir": return new LsSnapshottableDir();
      default: throw new IllegalArgumentException("unknown command " + command);
    }
  }
}

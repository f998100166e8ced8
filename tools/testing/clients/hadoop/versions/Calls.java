import java.io.FileNotFoundException;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/** java Calls VERSION ROOT...: everyday calls below each root. It compiles with every client from Hadoop 2.7 on. */
public class Calls {
  /** These checks fail in the same way with Apache HDFS 3.4.1. */
  static final String FAIL_WITH_APACHE =
      "presto hdfs (ACL|quota|inotify)|2.10.2 hdfs ACL|(2.10.2|3.3.6) webhdfs getAllStoragePolicies";
  static final int BLOCK = 1 << 20;
  static final byte[] DATA = new byte[2_500_001];

  final String name;
  final Path directory;
  final Path file;
  final FileSystem fs;
  int passed;

  Calls(String version, String root, Configuration conf) throws Exception {
    name = version + " " + root.split(":")[0];
    directory = new Path(root + "/" + name.replace(' ', '-'));
    file = new Path(directory, "a b+%é");
    fs = directory.getFileSystem(conf);
  }

  public static void main(String[] words) throws Exception {
    Configuration conf = new Configuration();
    conf.addResource("hdfs-site.xml");
    conf.set("fs.hdfs.impl", DistributedFileSystem.class.getName());
    new Random(1).nextBytes(DATA);
    for (int i = 1; i < words.length; i++) {
      Calls calls = new Calls(words[0], words[i], conf);
      calls.contents();
      calls.attributes();
      calls.newerCalls();
      if (calls.fs instanceof DistributedFileSystem dfs) calls.onlyHdfs(dfs);
      System.out.println("ok client " + calls.name + ": " + calls.passed + " checks");
    }
    Runtime.getRuntime().halt(0);
  }

  void contents() {
    check("write", () -> {
      try (var out = fs.create(file, true, 4096, fs.getDefaultReplication(file), BLOCK)) {
        out.write(DATA, 0, 777);
        out.hflush();
        out.hsync();
        out.write(DATA, 777, 2_000_000 - 777);
      }
      try (var out = fs.append(file)) {
        out.write(DATA, 2_000_000, 500_001);
      }
      return fs.getContentSummary(directory).getLength() == DATA.length;
    });
    check("read", () -> {
      byte[] got = new byte[DATA.length];
      try (var in = fs.open(file)) {
        in.readFully(0, got);
        in.seek(BLOCK);
        return Arrays.equals(got, DATA) && in.read() == (DATA[BLOCK] & 255);
      }
    });
    check("checksum", () -> fs.getFileChecksum(file).getLength() == 28);
    check("locations", () -> fs.getFileBlockLocations(file, 0, DATA.length).length == 3);
    check("truncate", () -> fs.truncate(file, 2 * BLOCK) && fs.getFileStatus(file).getLen() == 2 * BLOCK);
    check("concat", () -> {
      Path more = new Path(directory, "more");
      try (var out = fs.create(more, true, 4096, fs.getDefaultReplication(more), BLOCK)) {
        out.write(1);
      }
      fs.concat(file, new Path[] {more});
      return !fs.exists(more);
    });
    refused("missing file", FileNotFoundException.class, () -> fs.open(new Path(directory, "none")).read());
    refused("existing file", FileAlreadyExistsException.class, () -> {
      fs.create(file, false).close();
      return null;
    });
  }

  void attributes() {
    check("listings", () -> fs.listStatus(directory).length == 1 && count(fs.listFiles(directory, true)) == 1
        && count(fs.listStatusIterator(directory)) == 1);
    check("status", () -> fs.getStatus().getCapacity() > 0 && fs.getServerDefaults(directory).getBlockSize() > 0);
    check("ACL", () -> {
      fs.modifyAclEntries(directory, AclEntry.parseAclSpec("user:ann:r-x,default:user:ann:r-x", true));
      return fs.getFileStatus(directory).getPermission().getAclBit() && fs.getAclStatus(directory).getEntries().size() == 7;
    });
    check("xattr", () -> {
      fs.setXAttr(file, "user.a", new byte[] {1});
      return fs.getXAttrs(file).size() == 1 && fs.listXAttrs(file).size() == 1;
    });
    check("times and owner", () -> {
      fs.setTimes(file, 5000, 6000);
      fs.setOwner(file, "ann", "staff");
      fs.access(file, FsAction.READ);
      return fs.getFileStatus(file).getModificationTime() == 5000;
    });
  }

  void newerCalls() {
    for (String each : "getTrashRoot getQuotaUsage getStoragePolicy getEnclosingRoot".split(" ")) ifPresent(each, directory);
    for (String each : "msync getAllStoragePolicies getAllErasureCodingPolicies getAllErasureCodingCodecs".split(" ")) ifPresent(each);
    ifPresent("getSlowDatanodeStats");
    ifPresent("getSnapshottableDirectoryList");
    ifPresent("getTrashRoots", true);
  }

  void onlyHdfs(DistributedFileSystem dfs) {
    check("snapshots", () -> {
      dfs.allowSnapshot(directory);
      dfs.createSnapshot(directory, "s");
      dfs.rename(file, new Path(directory, "b"), Options.Rename.OVERWRITE);
      return dfs.getSnapshotDiffReport(directory, "s", "").getDiffList().size() == 2 && dfs.getSnapshottableDirListing().length > 0;
    });
    check("datanodes", () -> dfs.getDataNodeStats().length > 0 && dfs.getMissingBlocksCount() == 0 && !dfs.isInSafeMode());
    check("policies", () -> {
      dfs.setStoragePolicy(directory, "HOT");
      return dfs.getStoragePolicies().length > 5;
    });
    check("quota", () -> {
      dfs.setQuota(directory, 100, 1L << 40);
      return dfs.getContentSummary(directory).getQuota() == 100;
    });
    check("zones and caches", () -> dfs.getEZForPath(directory) == null && count(dfs.listCachePools()) == 0
        && count(dfs.listCacheDirectives(null)) == 0 && count(dfs.listCorruptFileBlocks(directory)) == 0);
    check("inotify", () -> {
      var events = dfs.getInotifyEventStream();
      dfs.mkdirs(new Path(directory, "seen"));
      return events.poll(60, TimeUnit.SECONDS) != null;
    });
    check("lease recovery", () -> {
      Path open = new Path(directory, "open");
      var out = dfs.create(open);
      out.write(DATA, 0, 999);
      out.hflush();
      var other = (DistributedFileSystem) FileSystem.newInstance(dfs.getUri(), dfs.getConf());
      other.recoverLease(open);
      for (int tries = 0; tries < 200 && !other.isFileClosed(open); tries++) Thread.sleep(300);
      return other.getFileStatus(open).getLen() == 999;
    });
  }

  /** Calls a method that only some versions have, and only for some schemes. It must not fail. */
  void ifPresent(String method, Object... arguments) {
    for (var each : fs.getClass().getMethods()) {
      if (!each.getName().equals(method) || each.getParameterCount() != arguments.length) continue;
      check(method, () -> {
        try {
          return each.invoke(fs, arguments) != null || each.getReturnType() == void.class;
        } catch (InvocationTargetException error) {
          if (error.getCause() instanceof UnsupportedOperationException) return true;
          throw error;
        }
      });
      return;
    }
  }

  void refused(String what, Class<?> expected, Callable<?> call) {
    check(what, () -> {
      try {
        call.call();
        return false;
      } catch (Exception error) {
        if (expected.isInstance(error)) return true;
        throw error;
      }
    });
  }

  void check(String what, Callable<Boolean> call) {
    if ((name + " " + what).matches(FAIL_WITH_APACHE)) return;
    try {
      if (!call.call()) throw new AssertionError("another answer was expected");
      passed++;
    } catch (Throwable error) {
      error.printStackTrace();
      System.err.println("WRONG " + name + " " + what + ": " + error);
      Runtime.getRuntime().halt(1);
    }
  }

  static int count(RemoteIterator<?> all) throws Exception {
    int count = 0;
    for (; all.hasNext(); all.next()) count++;
    return count;
  }
}

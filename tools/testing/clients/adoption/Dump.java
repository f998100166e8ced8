import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintStream;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.zip.CRC32;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.*;
import org.apache.hadoop.hdfs.protocol.*;
import org.apache.hadoop.hdfs.protocol.SnapshotDiffReport.*;
import org.apache.hadoop.ipc.RemoteException;

/**
 * Prints all that a superuser can see of the default file system, also in snapshots, in a stable order. Each line is
 * "KIND PATH FACTS". A question that fails gives "KIND PATH ERROR class". What a restart of Apache's namenode changes is
 * left out, except for the kinds "usage" and "modified". With the argument "old", it asks nothing that only Hadoop 3 or 3.4 knows.
 * With "closed", it does not list the open files, which Hadoop 2.7 cannot do.
 * The argument "exported" is for Apache's namenode on an image that rfs has written: see diff.
 */
public class Dump {
  static final PrintStream OUT = new PrintStream(System.out, false, UTF_8);
  static DistributedFileSystem fs;
  static boolean isOld;
  static boolean isExported;
  /** A snapshot changes the time of its directory, but Hadoop 2 does not log that time. */
  static final Set<String> WITHOUT_TIME = new HashSet<>();

  public static void main(String[] args) throws Exception {
    isOld = List.of(args).contains("old");
    isExported = List.of(args).contains("exported");
    FileSystem.enableSymlinks();
    var conf = new HdfsConfiguration();
    conf.setInt("dfs.client.retry.window.base", 100);
    fs = (DistributedFileSystem) FileSystem.get(conf);
    var roots = fs.getSnapshottableDirListing();
    if (isOld && roots != null) for (var root : roots) WITHOUT_TIME.add(root.getFullPath().toString());
    walk("/", (HdfsFileStatus) fs.getFileStatus(new Path("/")));
    if (roots != null) for (var root : Arrays.stream(roots).map(each -> each.getFullPath()).sorted().toList()) snapshots(root);
    var rest = new TreeSet<String>();
    if (!isOld) for (var each : fs.getAllErasureCodingPolicies()) rest.add("ecPolicy " + each.getPolicy().getName() + " " + each.getPolicy().getId() + " " + each.getState());
    for (var all = fs.listEncryptionZones(); all.hasNext(); ) rest.add("zone " + all.next());
    for (var all = fs.listCachePools(); all.hasNext(); ) {
      var pool = all.next().getInfo();
      // Hadoop 2.7 lacks this attribute.
      rest.add("pool " + (pool.getDefaultReplication() == null ? pool.setDefaultReplication((short) 1) : pool));
    }
    for (var all = fs.listCacheDirectives(null); all.hasNext(); ) rest.add("directive " + all.next().getInfo());
    if (!List.of(args).contains("closed")) for (var all = fs.listOpenFiles(EnumSet.of(OpenFilesIterator.OpenFilesType.ALL_OPEN_FILES), "/"); all.hasNext(); ) {
      var each = all.next();
      // After a restart, Apache also lists open files that only snapshots have.
      var now = fs.getClient().getFileInfo(each.getFilePath().startsWith("/") ? each.getFilePath() : "/");
      if (now == null || now.getFileId() != each.getId()) continue;
      rest.add("open " + each.getFilePath() + " " + each.getId() + " " + each.getClientName() + " " + each.getClientMachine());
    }
    rest.forEach(OUT::println);
    OUT.flush();
  }

  static void snapshots(Path root) throws Exception {
    if (isOld) {
      for (var each : fs.listStatus(new Path(root, ".snapshot"))) walk(each.getPath().toUri().getPath(), (HdfsFileStatus) each);
      return;
    }
    var all = fs.getSnapshotListing(root);
    if (all == null) return;
    Arrays.sort(all, Comparator.comparingInt(SnapshotStatus::getSnapshotID));
    for (int at = 0; at < all.length; at++) {
      var path = all[at].getFullPath();
      OUT.println("snapshot " + path + " " + all[at].getSnapshotID());
      walk(path.toString(), (HdfsFileStatus) fs.getFileStatus(path));
      var next = at + 1 < all.length ? all[at + 1].getFullPath().getName() : "";
      Callable<List<String>> diff = () -> diff(root, path.getName(), next);
      print("diff", path, () -> diff.call().stream().filter(each -> !each.startsWith("M")).toList());
      print("modified", path, () -> diff.call().stream().filter(each -> each.startsWith("M")).toList());
    }
  }

  /** After an export, Apache also names renames that happened after both snapshots. Their target is not in the later one, so they count as deletions. */
  static List<String> diff(Path root, String from, String to) throws Exception {
    var later = root.toUri().getPath() + (to.isEmpty() ? "" : "/.snapshot/" + to);
    var lines = new ArrayList<String>();
    for (var entry : fs.getSnapshotDiffReport(root, from, to).getDiffList()) {
      var target = entry.getTargetPath();
      boolean isLater = isExported && target != null && fs.getClient().getFileLinkInfo(later + "/" + new String(target, UTF_8)) == null;
      lines.add((isLater ? new DiffReportEntry(DiffType.DELETE, entry.getSourcePath()) : entry).toString());
    }
    return lines.stream().sorted().toList();
  }

  static void walk(String name, HdfsFileStatus status) throws Exception {
    var path = new Path(name);
    boolean present = !name.contains("/.snapshot/");
    print("inode", path, () -> List.of(status.getFileId(), status.getPermission(), status.getOwner(), status.getGroup(), status.getLen(),
        status.getReplication(), status.getBlockSize(), status.isSymlink() ? status.getSymlink() : "-", status.isEncrypted()));
    if (!WITHOUT_TIME.contains(path.toString())) print("times", path, () -> List.of(status.getModificationTime(), status.isDirectory() ? 0 : status.getAccessTime()));
    if (status.isSymlink()) return;
    var striping = status.getErasureCodingPolicy();
    // Snapshots do not keep storage policies. For a striped file, Apache lists another one than it uses.
    boolean hasPolicy = present && (status.isDirectory() || striping == null);
    print("policy", path, () -> List.of(hasPolicy ? status.getStoragePolicy() : 0, striping == null ? "-" : striping.getName()));
    print("acl", path, () -> fs.getAclStatus(path).getEntries());
    print("xattrs", path, () -> {
      var all = new TreeMap<String, String>();
      fs.getXAttrs(new Path("/.reserved/raw" + name)).forEach((key, value) -> all.put(key, value == null ? "" : HexFormat.of().formatHex(value)));
      return all;
    });
    if (status.isFile()) {
      print("blocks", path, () -> fs.getClient().getLocatedBlocks(name, 0, Long.MAX_VALUE / 2).getLocatedBlocks().stream()
          .filter(each -> present || status.getLen() > 0)
          .map(each -> present ? each.getBlock().getLocalBlock() + ":" + each.getBlockSize() : each.getBlock().getBlockName()).toList());
      print("content", path, () -> {
        try (var in = fs.open(path)) {
          var sum = new CRC32();
          var bytes = in.readAllBytes();
          sum.update(bytes);
          return List.of(bytes.length, sum.getValue());
        }
      });
      return;
    }
    if (present) {
      var usage = fs.getQuotaUsage(path);
      print("quota", path, () -> List.of(usage.getQuota() == Long.MAX_VALUE ? -1 : usage.getQuota(), usage.getSpaceQuota(), usage.getTypeQuota(StorageType.DISK), usage.getTypeQuota(StorageType.SSD)));
      print("usage", path, () -> List.of(usage.getFileAndDirectoryCount(), usage.getSpaceConsumed()));
    }
    for (var child : fs.listStatus(path)) walk(new Path(path, child.getPath().getName()).toString(), (HdfsFileStatus) child);
  }

  static void print(String kind, Path path, Callable<Object> facts) {
    Object answer;
    try {
      answer = facts.call();
    } catch (Exception error) {
      answer = "ERROR " + (error instanceof RemoteException remote ? remote.getClassName() : error.getClass().getName());
    }
    OUT.println(kind + " " + path + " " + answer);
  }
}

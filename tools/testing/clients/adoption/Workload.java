import java.io.IOException;
import java.util.*;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.fs.permission.*;
import org.apache.hadoop.hdfs.*;
import org.apache.hadoop.hdfs.client.*;
import org.apache.hadoop.hdfs.protocol.*;
import org.apache.hadoop.io.erasurecode.ECSchema;
import org.apache.hadoop.ipc.RemoteException;

/**
 * Workload.java SEED N [KIND...]: makes N random changes of all kinds, or of all but the given ones, below /w of the
 * default file system. It goes on with whatever is there. Workload.java thaw: deletes all snapshots, in random order.
 * It prints each change. A refusal is printed too, but a Java runtime exception in the namenode fails the run.
 * The cluster needs dfs.namenode.fs-limits.min-block-size=16, and is faster with dfs.heartbeat.interval=1. Striped
 * files need three datanodes to have any bytes, and zones need a KMS that lets the superuser decrypt.
 * Links need a namenode that allows them.
 */
public class Workload {
  static final Path TOP = new Path("/w");
  static final int BLOCK = 1024;
  /** An unfinished replica cannot be read after a restart of its datanode, so a script that restarts one needs two. */
  static final int OPEN_REPLICAS = Integer.parseInt(System.getenv().getOrDefault("OPEN_REPLICAS", "1"));
  static final String STRIPED = "XOR-2-1-1k";
  static final String[] KINDS = ("create create create create create mkdir mkdir mkdir append append truncate truncate concat "
      + "rename rename rename moveDirectory moveDirectory replace overwrite delete delete deleteDirectory acl acl xattr xattr quota "
      + "typeQuota symlink policy striping zone times owner mode replication allow snapshot snapshot snapshot "
      + "renameSnapshot deleteSnapshot open cache").split(" ");

  static DistributedFileSystem fs;
  static Random random;
  static int datanodes;
  static boolean renamesStriped;
  static List<Path> directories, files, entries;

  public static void main(String[] args) throws Exception {
    FileSystem.enableSymlinks();
    var conf = new HdfsConfiguration();
    conf.setInt("dfs.client.block.write.locateFollowingBlock.initial.delay.ms", 10);
    conf.setInt("dfs.client.block.write.locateFollowingBlock.retries", 12);
    fs = (DistributedFileSystem) FileSystem.get(conf);
    if (args[0].equals("thaw")) thaw();
    else run(Long.parseLong(args[0]), Integer.parseInt(args[1]), List.of(args).subList(2, args.length));
    System.out.flush();
    // No shutdown hook may close the files that were left open.
    Runtime.getRuntime().halt(0);
  }

  static void thaw() throws IOException {
    var all = snapshots();
    Collections.shuffle(all, new Random(1));
    for (var each : all) fs.deleteSnapshot(each.getParent().getParent(), each.getName());
  }

  static void run(long seed, int steps, List<String> without) throws Exception {
    random = new Random(seed);
    renamesStriped = !without.contains("renameStriped");
    datanodes = fs.getDataNodeStats(HdfsConstants.DatanodeReportType.LIVE).length;
    if (!fs.exists(TOP)) {
      for (var name : List.of("a", "b", "c")) fs.mkdirs(new Path(TOP, name));
      fs.allowSnapshot(new Path(TOP, "a"));
      fs.allowSnapshot(new Path(TOP, "b"));
      if (!without.contains("striping")) {
        fs.addErasureCodingPolicies(new ErasureCodingPolicy[] {new ErasureCodingPolicy(new ECSchema("xor", 2, 1), 1024)});
        fs.enableErasureCodingPolicy(STRIPED);
      }
    }
    var kinds = Arrays.stream(KINDS).filter(kind -> !without.contains(kind)).toList();
    for (int step = 0; step < steps; step++) {
      directories = new ArrayList<>();
      files = new ArrayList<>();
      entries = new ArrayList<>();
      list(TOP);
      var kind = pick(kinds);
      System.out.print(step + " " + kind);
      try {
        change(kind);
        System.out.println();
      } catch (NoSuchElementException nothingToChange) {
        System.out.println(" skipped");
      } catch (IOException | IllegalArgumentException error) {
        System.out.println(" refused: " + String.valueOf(error.getMessage()).lines().findFirst().orElse(""));
        if (error instanceof RemoteException remote && remote.getClassName().matches("java.lang.(?!IllegalArg|Unsupp).*")) throw error;
      }
    }
    provisionTrashRoots();
  }

  /** Both namenodes add missing trash roots when they start (checkAndProvisionSnapshotTrashRoots), which would change the dump. */
  static void provisionTrashRoots() throws IOException {
    if (!fs.getServerDefaults().getSnapshotTrashRootEnabled()) return;
    for (var root : snapshottable()) {
      if (!fs.exists(new Path(root, FileSystem.TRASH_PREFIX))) fs.provisionSnapshotTrash(root, HdfsAdmin.TRASH_PERMISSION);
    }
  }

  static void list(Path directory) throws IOException {
    for (var each : fs.listStatus(directory)) {
      var path = Path.getPathWithoutSchemeAndAuthority(each.getPath());
      if (!each.isSymlink()) entries.add(path);
      if (each.isFile()) files.add(path);
      if (!each.isDirectory()) continue;
      directories.add(path);
      list(path);
    }
  }

  static void change(String kind) throws Exception {
    switch (kind) {
      case "create" -> write(fresh(), false, 1).close();
      case "overwrite" -> write(say(pick(files)), true, 1).close();
      case "open" -> {
        // The length of an open striped file is not known.
        var path = fresh();
        if (fs.getFileStatus(path.getParent()).isErasureCoded()) throw new NoSuchElementException();
        ((HdfsDataOutputStream) write(path, false, OPEN_REPLICAS)).hsync(EnumSet.of(HdfsDataOutputStream.SyncFlag.UPDATE_LENGTH));
      }
      case "mkdir" -> fs.mkdirs(fresh());
      case "append" -> {
        var flags = random.nextInt(4) == 0 ? EnumSet.of(CreateFlag.APPEND, CreateFlag.NEW_BLOCK) : EnumSet.of(CreateFlag.APPEND);
        try (var out = fs.append(closedFile(), flags, 4096, null)) {
          out.write(bytes(1 + random.nextInt(BLOCK * 3 / 2)));
        }
      }
      case "truncate" -> {
        var path = closedFile();
        long length = random.nextLong(fs.getFileStatus(path).getLen() + 1);
        if (!fs.truncate(path, say(random.nextBoolean() ? length : length / BLOCK * BLOCK))) {
          while (!fs.isFileClosed(path)) Thread.sleep(50);
        }
      }
      case "concat" -> {
        var target = closedFile();
        var beside = files.stream().filter(each -> each.getParent().equals(target.getParent()) && !each.equals(target));
        fs.concat(target, new Path[] {say(pick(beside.toList()))});
      }
      case "rename" -> fs.rename(renamedFile(), fresh(), Options.Rename.NONE);
      case "moveDirectory" -> fs.rename(inner(), fresh(), Options.Rename.NONE);
      case "replace" -> fs.rename(renamedFile(), say(pick(files)), Options.Rename.OVERWRITE);
      case "delete" -> fs.delete(say(pick(files)), false);
      case "deleteDirectory" -> fs.delete(inner(), true);
      case "acl" -> {
        var path = say(pick(entries));
        var scope = directories.contains(path) && random.nextBoolean() ? "default:" : "";
        var spec = scope + pick("user:ann", "user:bob", "group:ann", "group:staff") + pick(":r--", ":rwx");
        if (random.nextInt(4) == 0) fs.removeAcl(path);
        else fs.modifyAclEntries(path, AclEntry.parseAclSpec(say(spec), true));
      }
      case "xattr" -> {
        var path = say(pick(entries));
        var name = say(pick("user.a", "user.b", "trusted.c"));
        if (fs.listXAttrs(path).contains(name) && random.nextBoolean()) fs.removeXAttr(path, name);
        else fs.setXAttr(path, name, bytes(random.nextInt(4)));
      }
      case "quota" -> fs.setQuota(say(pick(directories)), pick(-1L, 100_000L, Long.MAX_VALUE), pick(-1L, 1L << 40));
      case "typeQuota" -> fs.setQuotaByStorageType(say(pick(directories)), pick(StorageType.DISK, StorageType.SSD), pick(-1L, 1L << 39));
      case "symlink" -> fs.createSymlink(new Path("/nowhere/" + random.nextInt(9)), fresh(), false);
      case "policy" -> fs.setStoragePolicy(say(pick(entries)), pick("HOT", "WARM", "ONE_SSD"));
      case "striping" -> fs.setErasureCodingPolicy(inner(), pick(STRIPED, STRIPED, "replication"));
      case "zone" -> zone();
      // A read does not change an access time that is in the future.
      case "times" -> fs.setTimes(say(pick(entries)), random.nextLong(1L << 40), (1L << 42) + random.nextInt(1000));
      case "owner" -> fs.setOwner(say(pick(entries)), pick("ann", "bob"), pick("staff", "ann"));
      case "mode" -> fs.setPermission(say(pick(entries)), new FsPermission((short) random.nextInt(02000)));
      case "replication" -> fs.setReplication(say(pick(files)), (short) (1 + random.nextInt(datanodes)));
      case "allow" -> fs.allowSnapshot(say(pick(directories)));
      case "snapshot" -> fs.createSnapshot(say(pick(snapshottable())), say("s" + random.nextInt(1000)));
      case "renameSnapshot" -> {
        var path = say(pick(snapshots()));
        fs.renameSnapshot(path.getParent().getParent(), path.getName(), say("r" + random.nextInt(1000)));
      }
      case "deleteSnapshot" -> {
        var path = say(pick(snapshots()));
        fs.deleteSnapshot(path.getParent().getParent(), path.getName());
      }
      case "cache" -> {
        var pool = say(pick("hot", "warm"));
        if (random.nextInt(3) == 0) fs.addCachePool(new CachePoolInfo(pool).setLimit(pick(1L << 30, Long.MAX_VALUE)));
        else fs.addCacheDirective(new CacheDirectiveInfo.Builder().setPool(pool).setPath(say(pick(entries))).build());
      }
      default -> throw new AssertionError(kind);
    }
  }

  /** The kind "renameStriped" stands for those renames and replaces whose source is striped. */
  static Path renamedFile() throws IOException {
    var path = say(pick(files));
    if (!renamesStriped && fs.getFileStatus(path).isErasureCoded()) throw new NoSuchElementException();
    return path;
  }

  static void zone() throws Exception {
    var keys = fs.getKeyProvider();
    if (keys == null) throw new NoSuchElementException();
    if (keys.getMetadata("workload") == null) keys.createKey("workload", new org.apache.hadoop.crypto.key.KeyProvider.Options(fs.getConf()));
    // Nothing can be moved into or out of a zone, so there are only few.
    var path = say(new Path(TOP, pick("a", "c") + "/zone"));
    fs.mkdirs(path);
    fs.createEncryptionZone(path, "workload");
  }

  static FSDataOutputStream write(Path path, boolean overwrite, int replicas) throws IOException {
    var out = fs.create(path, overwrite, 4096, (short) replicas, BLOCK);
    int length = random.nextInt(5) == 0 ? random.nextInt(3) * BLOCK : random.nextInt(3 * BLOCK);
    if (datanodes >= (fs.getFileStatus(path).isErasureCoded() ? 3 : 1)) out.write(bytes(length));
    return out;
  }

  static Path closedFile() throws IOException {
    var path = say(pick(files));
    if (!fs.isFileClosed(path) || (datanodes < 3 && fs.getFileStatus(path).isErasureCoded())) throw new NoSuchElementException();
    return path;
  }

  /** Few names, so that a name is often used again. They sort differently as signed and as unsigned bytes. */
  static Path fresh() {
    return say(new Path(pick(directories), pick("e", "f", "g", "h", "Z", "\u00e4", "\u65e5") + pick("", "1")));
  }

  static Path inner() {
    return say(pick(directories.stream().filter(each -> each.depth() > 2).toList()));
  }

  static List<Path> snapshottable() throws IOException {
    var all = fs.getSnapshottableDirListing();
    return all == null ? List.of() : Arrays.stream(all).map(each -> each.getFullPath()).filter(each -> each.toString().startsWith(TOP + "/")).sorted().toList();
  }

  static List<Path> snapshots() throws IOException {
    var all = new ArrayList<Path>();
    for (var root : snapshottable()) {
      for (var each : fs.listStatus(new Path(root, ".snapshot"))) all.add(Path.getPathWithoutSchemeAndAuthority(each.getPath()));
    }
    // With ordered deletion, Apache lists a deleted snapshot as NAME#ID until its turn comes.
    all.removeIf(each -> each.getName().contains("#"));
    return all;
  }

  static byte[] bytes(int length) {
    var bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  static <T> T say(T value) {
    System.out.print(" " + value);
    return value;
  }

  @SafeVarargs
  static <T> T pick(T... choices) {
    return pick(List.of(choices));
  }

  static <T> T pick(List<T> choices) {
    if (choices.isEmpty()) throw new NoSuchElementException();
    return choices.get(random.nextInt(choices.size()));
  }
}

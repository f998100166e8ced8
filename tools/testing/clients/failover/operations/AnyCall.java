import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.PartialListing;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.StorageType;
import org.apache.hadoop.fs.Trash;
import org.apache.hadoop.fs.XAttrSetFlag;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.protocol.SnapshotDiffReport;
import org.apache.hadoop.hdfs.protocol.SnapshotStatus;
import org.apache.hadoop.hdfs.web.WebHdfsFileSystem;
import org.apache.hadoop.io.IOUtils;

/** One random call of Hadoop's FileSystem: the user, a description, and the call itself. */
record AnyCall(String user, String text, Work work) {
  interface Work {
    /** Returns the result of the call, which {@link Answer} turns into text; null when the call returns nothing. */
    Object on(FileSystem fs) throws Exception;
  }

  static final String[] USERS = {"", "", "ann", "bob"};
  private static final String[] NAMES = {"a", "b", "c"};
  private static final String[] POLICIES = {"HOT", "ONE_SSD", "ALL_SSD", "LAZY_PERSIST", "WARM", "NONE"};
  private static final String[] MODES = {"755", "700", "777", "1777", "640"};
  private static final String[] ACLS = {
    "user:ann:rwx", "user:bob:r-x", "group:staff:r--", "user::rwx,group::r-x,other::---", "default:user:ann:rwx",
    "user::rwx,user:bob:rwx,group::r-x,mask::r-x,other::r-x", "default:user::rwx,default:group::r-x,default:other::---",
  };
  private static final StorageType[] TYPES = {StorageType.DISK, StorageType.SSD, StorageType.ARCHIVE};
  private static final long[] QUOTAS = {-1, 3, 6, 100, 1 << 20};
  private static final int BLOCK = 1024;

  private static <T> T one(Random random, T[] of) {
    return of[random.nextInt(of.length)];
  }

  private static Path path(Random random, Path directory) {
    Path path = directory;
    for (int i = random.nextInt(3) + random.nextInt(2); i > 0; i--) path = new Path(path, one(random, NAMES));
    return path;
  }

  /** Sometimes a path in a snapshot. */
  private static Path readPath(Random random, Path directory) {
    if (random.nextInt(6) != 0) return path(random, directory);
    return new Path(directory, ".snapshot/s" + (1 + random.nextInt(2)) + "/" + one(random, NAMES));
  }

  private static byte[] content(Random random) {
    byte[] content = new byte[random.nextInt(4) * BLOCK + random.nextInt(2) * random.nextInt(BLOCK)];
    random.nextBytes(content);
    return content;
  }

  /** Draws the next call below `directory`. */
  static AnyCall next(Random random, Path directory) {
    String user = one(random, USERS);
    Path path = path(random, directory);
    Path other = path(random, directory);
    Path read = readPath(random, directory);
    boolean yes = random.nextBoolean();
    String snapshot = "s" + (1 + random.nextInt(2));
    switch (random.nextInt(46)) {
      case 0, 1, 2, 3 -> {
        String mode = one(random, MODES);
        return new AnyCall(user, "mkdirs " + path + " " + mode, fs -> fs.mkdirs(path, new FsPermission(mode)));
      }
      case 4, 5, 6, 7, 8 -> {
        byte[] content = content(random);
        return new AnyCall(user, "create " + path + " overwrite=" + yes + " " + content.length + " bytes",
            fs -> write(fs.create(path, yes, 4096, (short) 1, BLOCK), content));
      }
      case 9, 10 -> {
        byte[] content = content(random);
        return new AnyCall(user, "append " + path + " " + content.length + " bytes", fs -> write(fs.append(path), content));
      }
      case 11, 12 -> {
        int length = random.nextInt(3 * BLOCK);
        return new AnyCall(user, "truncate " + path + " " + length, fs -> fs.truncate(path, length));
      }
      case 13 -> {
        return new AnyCall(user, "concat " + path + " " + other, fs -> {
          fs.concat(path, new Path[] {other});
          return null;
        });
      }
      case 14, 15, 16 -> {
        return new AnyCall(user, "rename " + path + " " + other, fs -> fs.rename(path, other));
      }
      case 17, 18 -> {
        Options.Rename option = yes ? Options.Rename.OVERWRITE : Options.Rename.NONE;
        return new AnyCall(user, "rename " + path + " " + other + " " + option, fs -> {
          if (fs instanceof DistributedFileSystem dfs) dfs.rename(path, other, option);
          else ((WebHdfsFileSystem) fs).rename(path, other, option);
          return null;
        });
      }
      case 19, 20 -> {
        return new AnyCall(user, "delete " + path + " recursive=" + yes, fs -> fs.delete(path, yes));
      }
      case 21 -> {
        return new AnyCall(user, "to the trash " + path, fs -> Trash.moveToAppropriateTrash(fs, path, fs.getConf()));
      }
      case 22, 23 -> {
        List<AclEntry> acl = AclEntry.parseAclSpec(one(random, ACLS), true);
        int verb = random.nextInt(5);
        return new AnyCall(user, "ACL verb " + verb + " " + path + " " + acl, fs -> {
          switch (verb) {
            case 0 -> fs.setAcl(path, acl);
            case 1 -> fs.removeAclEntries(path, acl);
            case 2 -> fs.removeDefaultAcl(path);
            case 3 -> fs.removeAcl(path);
            default -> fs.modifyAclEntries(path, acl);
          }
          return null;
        });
      }
      case 24, 25 -> {
        String name = one(random, new String[] {"user.x", "user.y", "trusted.x", "security.x", "wrong"});
        XAttrSetFlag flag = yes ? XAttrSetFlag.CREATE : XAttrSetFlag.REPLACE;
        byte[] value = new byte[random.nextInt(9)];
        return new AnyCall(user, "attribute " + name + " " + path + " " + flag + " " + value.length, fs -> {
          if (value.length == 8) fs.removeXAttr(path, name);
          else fs.setXAttr(path, name, value, EnumSet.of(flag));
          return null;
        });
      }
      case 26, 27, 28 -> {
        Path root = yes ? directory : path;
        int verb = random.nextInt(6);
        return new AnyCall(user, "snapshot verb " + verb + " " + root + " " + snapshot, fs -> snapshots(fs, verb, root, snapshot));
      }
      case 29, 30 -> {
        return new AnyCall(user, "difference " + directory + " from " + snapshot + (yes ? "" : " to s2"),
            fs -> difference(fs, directory, snapshot, yes ? "" : "s2"));
      }
      case 31 -> {
        long names = QUOTAS[random.nextInt(QUOTAS.length)];
        long bytes = QUOTAS[random.nextInt(QUOTAS.length)];
        return new AnyCall(user, "quota " + path + " " + names + " " + bytes, fs -> {
          fs.setQuota(path, names, bytes);
          return null;
        });
      }
      case 32 -> {
        StorageType type = one(random, TYPES);
        long bytes = QUOTAS[random.nextInt(QUOTAS.length)];
        return new AnyCall(user, "quota " + path + " " + type + " " + bytes, fs -> {
          fs.setQuotaByStorageType(path, type, bytes);
          return null;
        });
      }
      case 33 -> {
        String policy = one(random, POLICIES);
        return new AnyCall(user, "storage policy " + path + " " + policy, fs -> {
          if (policy.equals("NONE")) fs.unsetStoragePolicy(path);
          else fs.setStoragePolicy(path, policy);
          return null;
        });
      }
      case 34 -> {
        return new AnyCall(user, "symlink " + path + " to " + other, fs -> {
          fs.createSymlink(other, path, yes);
          return null;
        });
      }
      case 35 -> {
        String mode = one(random, MODES);
        return new AnyCall(user, "mode " + path + " " + mode, fs -> {
          fs.setPermission(path, new FsPermission(mode));
          return null;
        });
      }
      case 36 -> {
        String owner = one(random, new String[] {"ann", "bob", null});
        return new AnyCall(user, "owner " + path + " " + owner + " staff", fs -> {
          fs.setOwner(path, owner, "staff");
          return null;
        });
      }
      case 37 -> {
        return new AnyCall(user, "times and replication " + path, fs -> {
          fs.setTimes(path, 5, 7);
          return fs.setReplication(path, (short) 2);
        });
      }
      case 38, 39 -> {
        return new AnyCall(user, "content " + read, fs -> content(fs, read, yes));
      }
      default -> {
        return look(random, user, read, path, directory);
      }
    }
  }

  private static AnyCall look(Random random, String user, Path read, Path path, Path directory) {
    int what = random.nextInt(16);
    return new AnyCall(user, "look " + what + " at " + read + " " + path, fs -> switch (what) {
      case 0 -> fs.getFileStatus(read);
      case 1 -> fs.listStatus(read);
      case 2 -> all(fs.listStatusIterator(read));
      case 3 -> fs.getAclStatus(read);
      case 4 -> fs.getXAttrs(read);
      case 5 -> fs.listXAttrs(read);
      case 6 -> fs.getContentSummary(read);
      case 7 -> fs.getQuotaUsage(path);
      case 8 -> fs.getStoragePolicy(read);
      case 9 -> fs.getFileChecksum(read);
      case 10 -> fs.getFileLinkStatus(read);
      case 11 -> fs.getLinkTarget(read);
      case 12 -> all(fs.listFiles(directory, true));
      case 13 -> batched(fs, List.of(read, path));
      case 14 -> fs.getTrashRoot(path);
      default -> {
        fs.access(read, FsAction.READ_WRITE);
        yield null;
      }
    });
  }

  private static Object write(OutputStream out, byte[] content) throws Exception {
    try (out) {
      out.write(content);
    }
    return null;
  }

  private static byte[] content(FileSystem fs, Path path, boolean byHandle) throws Exception {
    boolean handles = byHandle && fs instanceof DistributedFileSystem;
    try (InputStream in = handles ? fs.open(fs.getPathHandle(fs.getFileStatus(path))) : fs.open(path)) {
      return IOUtils.readFullyToByteArray(new java.io.DataInputStream(in));
    }
  }

  private static <T> List<T> all(RemoteIterator<? extends T> iterator) throws Exception {
    List<T> found = new ArrayList<>();
    while (iterator.hasNext()) found.add(iterator.next());
    return found;
  }

  /** Only Hadoop RPC can list several directories at once. */
  private static Object batched(FileSystem fs, List<Path> paths) throws Exception {
    if (!(fs instanceof DistributedFileSystem dfs)) return null;
    List<Object> found = new ArrayList<>();
    for (PartialListing<FileStatus> listing : all(dfs.batchedListStatusIterator(paths))) {
      found.add(listing.getListedPath());
      found.add(listing.get());
    }
    return found;
  }

  private static Object snapshots(FileSystem fs, int verb, Path root, String name) throws Exception {
    DistributedFileSystem rpc = fs instanceof DistributedFileSystem dfs ? dfs : null;
    WebHdfsFileSystem web = rpc == null ? (WebHdfsFileSystem) fs : null;
    switch (verb) {
      case 0 -> {
        if (rpc != null) rpc.allowSnapshot(root);
        else web.allowSnapshot(root);
      }
      case 1 -> fs.deleteSnapshot(root, name);
      case 2 -> fs.renameSnapshot(root, name, "s1");
      case 3 -> {
        SnapshotStatus[] found = rpc != null ? rpc.getSnapshotListing(root) : web.getSnapshotListing(root);
        List<String> described = new ArrayList<>();
        for (SnapshotStatus each : found) described.add(each.getFullPath() + (each.isDeleted() ? " deleted" : ""));
        return described;
      }
      default -> {
        return fs.createSnapshot(root, name);
      }
    }
    return null;
  }

  private static SnapshotDiffReport difference(FileSystem fs, Path root, String from, String to) throws Exception {
    if (fs instanceof DistributedFileSystem dfs) return dfs.getSnapshotDiffReport(root, from, to);
    return ((WebHdfsFileSystem) fs).getSnapshotDiffReport(root, from, to);
  }
}

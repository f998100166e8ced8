import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.Callable;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.*;
import org.apache.hadoop.hdfs.client.HdfsDataInputStream;
import org.apache.hadoop.hdfs.tools.CacheAdmin;

/** See caching.sh. It leaves two pools and two directives behind that need no memory. */
public class caching {
  static final int BYTES = 64 * 1024;
  static final Path FILE = new Path("/hot/file");
  static DistributedFileSystem fs;

  public static void main(String[] args) throws Exception {
    fs = (DistributedFileSystem) FileSystem.get(new HdfsConfiguration());
    byte[] content = new byte[BYTES];
    new Random(1).nextBytes(content);
    try (FSDataOutputStream out = fs.create(FILE)) { out.write(content); }
    try (HdfsDataInputStream in = (HdfsDataInputStream) fs.open(FILE)) {
      check(mapped(in) == null, "a replica that is not cached is not mapped without checksums");
      admin("-addPool sales -limit 1000000 -maxTtl 30d -mode 750");
      admin("-addDirective -path /hot -pool sales -ttl 1h");
      await(() -> cachedHosts() == 1, "the location is cached");
      check(fs.listCacheDirectives(null).next().getStats().getBytesNeeded() == BYTES, "the directive counts the file");

      ByteBuffer buffer = mapped(in);
      check(ByteBuffer.wrap(content).equals(buffer), "the stream that was open before maps the right bytes");
      check(in.getReadStatistics().getTotalZeroCopyBytesRead() == BYTES, "they were not copied");

      admin("-removeDirectives -path /hot");
      await(() -> cachedHosts() == 0, "the location is no longer cached");
      check(lockedBytes() == BYTES, "the replica stays locked while the client has the buffer");
      in.releaseBuffer(buffer);
      await(() -> lockedBytes() == 0, "it is unlocked when the buffer is released");
      in.seek(0);
      check(mapped(in) == null, "then it is not mapped any more");
    }
    admin("-addPool other -defaultReplication 2");
    admin("-addDirective -path /later -pool other");
    admin("-addDirective -path /later/too -pool sales -ttl 2d");
  }

  /** Null if the client would have to copy. */
  static ByteBuffer mapped(FSDataInputStream in) throws Exception {
    try {
      return in.read(null, BYTES, EnumSet.noneOf(ReadOption.class));
    } catch (UnsupportedOperationException copies) {
      return null;
    }
  }

  static int cachedHosts() throws Exception { return fs.getFileBlockLocations(FILE, 0, BYTES)[0].getCachedHosts().length; }

  static long lockedBytes() throws Exception { return fs.getDataNodeStats()[0].getCacheUsed(); }

  static void admin(String words) throws Exception { check(new CacheAdmin(fs.getConf()).run(words.split(" ")) == 0, words); }

  static void await(Callable<Boolean> condition, String what) throws Exception {
    for (int i = 0; i < 600 && !condition.call(); i++) Thread.sleep(100);
    check(condition.call(), what);
  }

  static void check(boolean isRight, String what) {
    if (!isRight) throw new AssertionError(what);
    System.out.println("ok " + what);
  }
}

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Callable;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.ExtendedBlockId;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.client.HdfsDataInputStream;
import org.apache.hadoop.hdfs.protocol.ExtendedBlock;
import org.apache.hadoop.hdfs.shortcircuit.ShortCircuitShm.Slot;

/** Short-circuit reads from the only datanode of a cluster. The argument is its data directory. */
public class ShortCircuit {
  private static final byte[] DATA = new byte[300_000];
  private static DistributedFileSystem fs;

  public static void main(String[] arguments) throws Exception {
    new Random(1).nextBytes(DATA);
    java.nio.file.Path directory = java.nio.file.Path.of(arguments[0]);
    fs = (DistributedFileSystem) FileSystem.get(new HdfsConfiguration());
    Path file = new Path("/file");

    Slot slot = writeAndRead(file, 200_000);
    try (var out = fs.append(file)) {
      out.write(DATA, 200_000, 100_000);
    }
    check("an append invalidates the slot", !slot.isValid() && directBytes(fs, file, 300_000) == 300_000);

    slot = slotOf(file);
    fs.truncate(file, 1000);
    await(() -> fs.isFileClosed(file));
    check("a truncation invalidates the slot", !slot.isValid() && directBytes(fs, file, 1000) == 1000);

    Slot deleted = slotOf(file);
    fs.delete(file, false);
    await(() -> !deleted.isValid());
    check("a deletion invalidates the slot", directBytes(fs, write(file, 5000), 5000) == 5000);

    Configuration other = new HdfsConfiguration();
    other.set("dfs.client.context", "other");
    other.setBoolean("dfs.client.read.shortcircuit", false);
    other.setBoolean("dfs.client.domain.socket.data.traffic", true);
    other.setInt("dfs.client.max.block.acquire.failures", 0);
    FileSystem throughSocket = FileSystem.newInstance(other);
    check("data traffic through the socket", directBytes(throughSocket, file, 5000) == 0);

    Path damaged = new Path("/damaged");
    Slot corrupt = writeAndRead(damaged, 5000);
    String name = blockOf(damaged).getBlockName();
    try (var found = Files.find(directory, 9, (path, attributes) -> path.endsWith(name));
        var replica = new RandomAccessFile(found.findFirst().get().toFile(), "rw")) {
      replica.write(~DATA[0]);
    }
    check("a damaged replica is not read", directBytes(throughSocket, damaged, 5000) < 0);
    await(() -> !corrupt.isValid());
    check("and its slot is invalidated", directBytes(fs, damaged, 5000) < 0);

    Slot before = slotOf(file);
    long pid = Long.parseLong(Files.readString(directory.resolve("in_use.lock")).split("@")[0]);
    ProcessHandle.of(pid).get().destroyForcibly();
    await(() -> !before.isValid());
    // A client that finds no socket stays away from it for ten minutes. So the other one waits for the datanode.
    await(() -> directBytes(throughSocket, file, 5000) == 0);
    check("short-circuit reads go on after the datanode was killed", directBytes(fs, file, 5000) == 5000);
  }

  private static Path write(Path file, int length) throws Exception {
    try (var out = fs.create(file)) {
      out.write(DATA, 0, length);
    }
    return file;
  }

  private static Slot writeAndRead(Path file, int length) throws Exception {
    check("all bytes of " + file + " are short-circuit bytes", directBytes(fs, write(file, length), length) == length);
    return slotOf(file);
  }

  /** Reads a file. Returns its short-circuit bytes, or -1 when the read fails. Throws for wrong bytes. */
  private static long directBytes(FileSystem from, Path file, int length) {
    try (var in = (HdfsDataInputStream) from.open(file)) {
      if (!Arrays.equals(in.readAllBytes(), Arrays.copyOf(DATA, length))) throw new AssertionError("wrong bytes in " + file);
      return in.getReadStatistics().getTotalShortCircuitBytesRead();
    } catch (java.io.IOException error) {
      error.printStackTrace();
      return -1;
    }
  }

  private static ExtendedBlock blockOf(Path file) throws Exception {
    return fs.getClient().getLocatedBlocks(file.toString(), 0).get(0).getBlock();
  }

  /** The slot of the file's replica in the client's cache, which must be valid. */
  private static Slot slotOf(Path file) throws Exception {
    ExtendedBlockId id = ExtendedBlockId.fromExtendedBlock(blockOf(file));
    Slot[] found = new Slot[1];
    fs.getClient().getClientContext().getShortCircuitCache()
        .accept((mmaps, replicas, failed, evictable, mapped) -> found[0] = replicas.get(id).getSlot());
    if (!found[0].isValid()) throw new AssertionError("the slot of " + file + " is invalid");
    return found[0];
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    for (long end = System.currentTimeMillis() + 120_000; !condition.call(); Thread.sleep(50)) {
      if (System.currentTimeMillis() > end) throw new AssertionError("timed out");
    }
  }

  private static void check(String what, boolean holds) {
    if (!holds) throw new AssertionError(what);
    System.out.println("ok " + what);
  }
}

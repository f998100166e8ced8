import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.zip.CRC32C;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * NativeIo URI MEGABYTES ROUNDS SECONDS: writes and reads files of that size with Hadoop's own client. Each round writes for at least
 * that many seconds and then reads for as long, and prints the lines "write MB/s" and "read MB/s".
 */
public class NativeIo {
  private static final int MB = 1 << 20;
  /** The checksum of the last file that was written. */
  private static long written;

  public static void main(String[] args) throws Exception {
    int megabytes = Integer.parseInt(args[1]);
    int rounds = Integer.parseInt(args[2]);
    Configuration conf = new Configuration();
    // Only a cluster with dfs.encrypt.data.transfer makes the client use it.
    conf.set("dfs.encrypt.data.transfer.cipher.suites", "AES/CTR/NoPadding");
    conf.setInt("dfs.replication", 1);
    FileSystem fs = FileSystem.get(URI.create(args[0]), conf);
    byte[] piece = new byte[MB];
    new Random(1).nextBytes(piece);
    Path path = new Path("/io");
    for (int round = 0; round <= rounds; round++) {
      // The first round is a shorter warm-up.
      double seconds = Double.parseDouble(args[3]) / (round == 0 ? 2 : 1);
      double writeRate = megabytes * perSecond(seconds, () -> written = write(fs, path, piece, megabytes));
      double readRate = megabytes * perSecond(seconds, () -> {
        if (read(fs, path, megabytes) != written) throw new IllegalStateException("what was read is not what was written");
        return null;
      });
      if (round > 0) System.out.printf("write %.1f%nread %.1f%n", writeRate, readRate);
    }
    fs.close();
  }

  /** Repeats the work for at least that long, and returns the repetitions per second. */
  private static double perSecond(double seconds, Callable<?> work) throws Exception {
    long began = System.nanoTime();
    for (int count = 1; ; count++) {
      work.call();
      double elapsed = (System.nanoTime() - began) / 1e9;
      if (elapsed >= seconds) return count / elapsed;
    }
  }

  /** A sum over the first bytes of every megabyte. A sum over all bytes would take too much time itself. */
  private static long write(FileSystem fs, Path path, byte[] piece, int megabytes) throws Exception {
    CRC32C sum = new CRC32C();
    try (OutputStream out = fs.create(path, true)) {
      for (int i = 0; i < megabytes; i++) {
        piece[0] = (byte) i;
        piece[1] = (byte) (i >> 8);
        out.write(piece);
        sum.update(piece, 0, 64);
      }
    }
    return sum.getValue();
  }

  private static long read(FileSystem fs, Path path, int megabytes) throws Exception {
    CRC32C sum = new CRC32C();
    byte[] buffer = new byte[MB];
    try (InputStream in = fs.open(path)) {
      for (int i = 0; i < megabytes; i++) {
        if (in.readNBytes(buffer, 0, MB) != MB) throw new IllegalStateException("the file is too short");
        sum.update(buffer, 0, 64);
      }
      if (in.read() >= 0) throw new IllegalStateException("the file is too long");
    }
    return sum.getValue();
  }
}

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.IOUtils;

/** Hadoop's client, its shell and its WebHDFS client on two nameservices: java Across RFS WEBHDFS_URI FILES */
public final class Across {
  private static final int BLOCK = 1 << 20;
  private static final Configuration CONF = new Configuration();
  private static String rfs;

  public static void main(String[] args) throws Exception {
    rfs = args[0];
    // The reader must ask for more locations after the move.
    CONF.setLong("dfs.client.read.prefetch.size", BLOCK);
    CONF.setLong("dfs.blocksize", BLOCK);
    FileSystem fs = FileSystem.get(CONF);
    FileSystem web = FileSystem.get(URI.create(args[1]), CONF);
    byte[] data = new byte[3 * BLOCK + 100];
    new Random(1).nextBytes(data);

    try (FSDataOutputStream out = fs.create(new Path("/data/read"))) {
      out.write(data);
    }
    try (FSDataOutputStream out = fs.create(new Path("/data/written")); FSDataInputStream in = fs.open(new Path("/data/read"))) {
      int half = BLOCK + BLOCK / 2;
      byte[] read = new byte[data.length];
      out.write(data, 0, half);
      out.hflush();
      in.readFully(0, read, 0, 100);
      federation("move", "/data", "ns2");
      out.write(data, half, data.length - half);
      in.readFully(100, read, 100, data.length - 100);
      check(Arrays.equals(read, data), "a reader goes on after a move");
    }
    check(Arrays.equals(contentOf(web, "/data/written"), data), "a writer goes on after a move, and WebHDFS reads its file");

    // These changes do not advance the log of the root nameservice, whose namenode redirects the reads.
    for (int length = 1; length <= 5; length++) {
      try (FSDataOutputStream out = fs.create(new Path("/data/web"))) {
        out.write(data, 0, length);
      }
      if (contentOf(web, "/data/web").length != length) throw new AssertionError("WebHDFS has read a replaced file");
    }
    System.out.println("ok WebHDFS reads the newest version of a file in the other nameservice");

    try (FSDataOutputStream out = web.create(new Path("/data/web"))) {
      out.write(data);
    }
    check(web.rename(new Path("/data/web"), new Path("/web")) && Arrays.equals(contentOf(fs, "/web"), data),
        "WebHDFS writes in one nameservice, and renames into the other");

    String trash = fs.getTrashRoot(new Path("/data/read")).toUri().getPath() + "/Current/data/read";
    shell("-rm", "/data/read");
    check(!fs.exists(new Path("/data/read")) && Arrays.equals(contentOf(fs, trash), data), "the shell's trash is in the other nameservice");
    shell("-mv", trash, "/data/read");
    check(Arrays.equals(contentOf(fs, "/data/read"), data), "the shell takes the file back");

    int files = Integer.parseInt(args[2]);
    ExecutorService threads = Executors.newFixedThreadPool(32);
    List<Future<Boolean>> made = new ArrayList<>();
    for (int i = 0; i < files; i++) {
      Path path = new Path("/many/" + i % 100 + "/" + i);
      made.add(threads.submit(() -> fs.createNewFile(path)));
    }
    threads.shutdown();
    made.get(0).get();
    federation("spread", "/many");
    for (Future<Boolean> each : made) each.get();
    ContentSummary summary = fs.getContentSummary(new Path("/many"));
    check(summary.getFileCount() == files && web.listStatus(new Path("/many")).length == 100,
        "a directory is spread while it is filled, and has all its entries");
  }

  private static byte[] contentOf(FileSystem fs, String path) throws Exception {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    IOUtils.copyBytes(fs.open(new Path(path)), content, BLOCK, true);
    return content.toByteArray();
  }

  private static void shell(String... words) throws Exception {
    if (new FsShell(CONF).run(words) != 0) throw new AssertionError(String.join(" ", words));
  }

  private static void federation(String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of(rfs, "federation"));
    command.addAll(List.of(words));
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) throw new AssertionError(command.toString());
  }

  private static void check(boolean holds, String what) {
    if (!holds) throw new AssertionError(what);
    System.out.println("ok " + what);
  }
}

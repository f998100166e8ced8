import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DFSOutputStream;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.io.IOUtils;

/** Hadoop's writers on files that change their nameservice: java Blocks RFS DATANODES, a file with lines "PID PORT" */
public final class Blocks {
  private static final int HALF = 3 << 19;
  private static final byte[] DATA = new byte[2 * HALF];
  private static DistributedFileSystem fs;
  private static String rfs;
  private static int moves;

  public static void main(String[] args) throws Exception {
    rfs = args[0];
    new Random(1).nextBytes(DATA);
    fs = (DistributedFileSystem) FileSystem.get(new Configuration());
    fs.mkdirs(new Path("/moving/striped"));
    fs.setErasureCodingPolicy(new Path("/moving/striped"), "XOR-2-1-1024k");
    begin(fs, "/stays/file").close();

    for (String path : new String[] {"/moving/plain/open", "/moving/striped/open"}) {
      FSDataOutputStream out = begin(fs, path);
      move();
      finish(out, path, "a writer goes on after a move: " + path);
    }

    begin(fs, "/moving/plain/appended").close();
    move();
    finish(fs.append(new Path("/moving/plain/appended")), "/moving/plain/appended", "append after a move");

    Path abandoned = new Path("/moving/plain/abandoned");
    begin(FileSystem.newInstance(new Configuration()), abandoned.toString());
    move();
    await(() -> fs.recoverLease(abandoned));
    check(has(abandoned.toString(), HALF), "lease recovery after a move");
    fs.truncate(abandoned, 1000);
    move();
    await(() -> fs.isFileClosed(abandoned));
    check(has(abandoned.toString(), 1000), "a truncate ends at the new owner");

    FutureTask<Void> mover = new FutureTask<>(() -> {
      for (int i = 0; i < 6; i++) move();
      return null;
    });
    new Thread(mover).start();
    int files = 0;
    for (; !mover.isDone(); files++) {
      String path = "/moving/small/" + files;
      try (FSDataOutputStream out = fs.create(new Path(path))) {
        out.write(DATA, 0, 100);
      }
      if (!fs.rename(new Path(path), new Path("/stays/renamed")) || !has("/stays/renamed", 100)) throw new AssertionError(path);
      fs.delete(new Path("/stays/renamed"), false);
    }
    mover.get();
    fs.delete(new Path("/moving/small"), true);
    check(files > 0, files + " files are written, renamed, read and deleted during six moves");

    FSDataOutputStream out = begin(fs, "/moving/plain/recovered");
    int port = ((DFSOutputStream) out.getWrappedStream()).getPipeline()[0].getXferPort();
    move();
    for (String line : Files.readAllLines(Paths.get(args[1]))) {
      if (line.endsWith(" " + port)) ProcessHandle.of(Long.parseLong(line.split(" ")[0])).orElseThrow().destroyForcibly();
    }
    finish(out, "/moving/plain/recovered", "pipeline recovery after a move");
    // The abandoned stream would keep the process alive.
    Runtime.getRuntime().halt(0);
  }

  private static FSDataOutputStream begin(FileSystem client, String path) throws Exception {
    FSDataOutputStream out = client.create(new Path(path));
    out.write(DATA, 0, HALF);
    out.hflush();
    return out;
  }

  private static void finish(FSDataOutputStream out, String path, String name) throws Exception {
    out.write(DATA, HALF, HALF);
    out.close();
    check(has(path, DATA.length), name);
  }

  private static boolean has(String path, int length) throws Exception {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    IOUtils.copyBytes(fs.open(new Path(path)), content, 65536, true);
    return Arrays.equals(content.toByteArray(), Arrays.copyOf(DATA, length));
  }

  private static void move() throws Exception {
    ProcessBuilder command = new ProcessBuilder(rfs, "federation", "move", "/moving", moves++ % 2 == 0 ? "ns2" : "ns1");
    command.redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.INHERIT);
    if (command.start().waitFor() != 0) throw new AssertionError("a move has failed");
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; !condition.call(); attempt++) {
      if (attempt == 120) throw new AssertionError("a recovery does not end");
      Thread.sleep(500);
    }
  }

  private static void check(boolean isTrue, String name) {
    if (!isTrue) throw new AssertionError(name);
    System.out.println("ok " + name);
  }
}

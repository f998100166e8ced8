import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DFSOutputStream;

/** Arguments: a file with a line "PID PORT" for each datanode, and the file of faulty_disk.c with their disks in that order. */
class ShortTimeout {
  static final byte[] DATA = new byte[8 << 20];
  static final int FLUSHED = 1_000_100;
  static final int STALL_S = 25;
  static final List<String> pids = new ArrayList<>();
  static final List<Integer> ports = new ArrayList<>();
  static String disks;
  static FileSystem fs;

  /** A file whose pipeline is open. */
  static class Writer {
    final Path path;
    final FSDataOutputStream out;
    final List<Integer> first;

    Writer(String name, int replicas) throws IOException {
      path = new Path(name);
      out = fs.create(path, (short) replicas);
      out.write(DATA, 0, FLUSHED);
      out.hflush();
      first = pipeline();
    }

    /** The indexes of the datanodes. */
    List<Integer> pipeline() {
      var nodes = ((DFSOutputStream) out.getWrappedStream()).getPipeline();
      return Arrays.stream(nodes).map(node -> ports.indexOf(node.getXferPort())).toList();
    }

    /** Writes the rest, and checks that exactly the datanodes `dropped` have left the pipeline. */
    void finish(String what, List<Integer> dropped) throws IOException {
      long started = System.nanoTime();
      out.write(DATA, FLUSHED, DATA.length - FLUSHED);
      out.hflush();
      var left = new ArrayList<>(first);
      left.removeAll(pipeline());
      if (!left.equals(dropped)) throw new IOException(what + ": " + first + " has become " + pipeline());
      out.close();
      System.out.printf("ok %s, %.1f s%n", what, (System.nanoTime() - started) / 1e9);
    }

    void check() throws IOException {
      try (InputStream in = fs.open(path)) {
        if (!Arrays.equals(in.readAllBytes(), DATA)) throw new IOException("other bytes in " + path);
      }
    }
  }

  public static void main(String[] args) throws Exception {
    new Random(3).nextBytes(DATA);
    for (String line : Files.readAllLines(Paths.get(args[0]))) {
      pids.add(line.split(" ")[0]);
      ports.add(Integer.parseInt(line.split(" ")[1]));
    }
    disks = args[1];
    var conf = new Configuration();
    conf.setInt("dfs.client.socket-timeout", 10_000);
    fs = FileSystem.get(conf);
    String[] places = {"first", "second", "last"};
    for (int at = 0; at < places.length; at++) freeze(at, "the " + places[at] + " datanode freezes");
    for (int at = 0; at < places.length; at++) stall(3, at, "the disk of the " + places[at] + " datanode stalls");
    // The client waits only 15 s here, as for an internal block of an erasure-coded file.
    stall(1, 0, "the disk of the only datanode stalls");
  }

  static void freeze(int at, String what) throws Exception {
    var writer = new Writer("/frozen" + at, 3);
    int datanode = writer.first.get(at);
    signal("-STOP", datanode);
    writer.finish(what, List.of(datanode));
    signal("-CONT", datanode);
    writer.check();
  }

  static void stall(int replicas, int at, String what) throws Exception {
    var writer = new Writer("/stalled" + replicas + at, replicas);
    int datanode = writer.first.get(at);
    setDisk(datanode, 'h');
    var end = CompletableFuture.runAsync(() -> setDisk(datanode, '-'), CompletableFuture.delayedExecutor(STALL_S, TimeUnit.SECONDS));
    writer.finish(what, List.of());
    if (!end.isDone()) throw new IOException(what + ": the writer has not waited for the disk");
    writer.check();
  }

  static void signal(String name, int datanode) throws Exception {
    if (new ProcessBuilder("kill", name, pids.get(datanode)).start().waitFor() != 0) throw new IOException("kill has failed");
  }

  static void setDisk(int datanode, char state) {
    try (var file = new RandomAccessFile(disks, "rw")) {
      file.seek(datanode);
      file.write(state);
    } catch (IOException error) {
      throw new java.io.UncheckedIOException(error);
    }
  }
}

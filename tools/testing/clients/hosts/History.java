import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.HdfsConfiguration;

/**
 * History SEED HISTORY_FILE STOP_FILE: Hadoop's side of history.sh. Three clients, each of which begins at another namenode,
 * work until STOP_FILE exists. tools/testing/src/histories/history.ts describes the requests and the format of the history.
 */
public class History {
  static final int RECORD_BYTES = 16384;
  /** A striped file cannot be flushed or appended to. It gets enough records for all its data blocks at once. */
  static final boolean STRIPED = System.getenv("STRIPED") != null;
  static final int STRIPED_RECORDS = 160;
  static PrintStream history;
  static File stop;

  final String name;
  final FileSystem fs;
  final Random random;
  final List<String> files = new ArrayList<>();

  History(int number, long seed) throws IOException {
    Configuration conf = new HdfsConfiguration();
    List<String> namenodes = Arrays.asList(conf.getStrings("dfs.ha.namenodes.cluster"));
    Collections.rotate(namenodes, -number);
    conf.set("dfs.ha.namenodes.cluster", String.join(",", namenodes));
    conf.setBoolean("dfs.client.failover.random.order", false);
    name = "hadoop" + number;
    fs = FileSystem.newInstance(conf);
    random = new Random(3 * seed + number);
  }

  public static void main(String[] words) throws Exception {
    history = new PrintStream(words[1]);
    stop = new File(words[2]);
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    List<Thread> threads = new ArrayList<>();
    for (int number = 0; number < 3; number++) {
      History client = new History(number, Long.parseLong(words[0]));
      for (Runnable loop : List.<Runnable>of(client::swapValues, client::writeFiles, client::readFiles)) threads.add(new Thread(loop));
    }
    for (Thread thread : threads) thread.start();
    for (Thread thread : threads) thread.join();
    System.out.println("finished");
    // An orderly exit would try to close the files whose writes have failed.
    Runtime.getRuntime().halt(0);
  }

  void swapValues() {
    for (int count = 0; !stop.exists(); count++) swap(random.nextBoolean() ? "a" : "b", name + "-" + count);
  }

  void writeFiles() {
    while (!stop.exists()) {
      String file = name + "-" + files.size();
      files.add(file);
      writeFile(file);
      pause(500);
    }
    for (String file : files) while (read(file) == null) pause(500);
  }

  void readFiles() {
    while (!stop.exists()) {
      String file = get("newest");
      if (file != null) read(file);
      pause(200);
    }
  }

  /** Makes a new file the newest one while it grows. Gives up at the first failure. */
  void writeFile(String file) {
    Path path = new Path("/history/files", file);
    FSDataOutputStream[] out = {null};
    if (request("write", file, 0, () -> (out[0] = fs.create(path, false)) != null) == null) return;
    if (STRIPED) {
      if (write(out[0], file, 0, STRIPED_RECORDS, true)) swap("newest", file);
      return;
    }
    if (!write(out[0], file, 0, 1, false)) return;
    swap("newest", file);
    for (int count = 2; count <= 5; count++) if (!write(out[0], file, count - 1, count, count == 5)) return;
    if (request("write", file, 5, () -> (out[0] = fs.append(path)) != null) != null) write(out[0], file, 5, 6, true);
  }

  boolean write(FSDataOutputStream out, String file, int from, int to, boolean closes) {
    return null != request("write", file, to, () -> {
      for (int index = from; index < to; index++) out.write(record(file, index));
      if (closes) out.close();
      else out.hflush();
      return true;
    });
  }

  Object read(String file) {
    return request("read", file, "", () -> {
      try (var in = fs.open(new Path("/history/files", file))) {
        for (int index = 0; ; index++) {
          byte[] bytes = in.readNBytes(RECORD_BYTES);
          if (!Arrays.equals(bytes, Arrays.copyOf(record(file, index), bytes.length))) return "corrupt";
          if (bytes.length < RECORD_BYTES) return index;
        }
      } catch (FileNotFoundException missing) {
        return "missing";
      }
    });
  }

  String get(String register) {
    return request("get", register, "", () -> Arrays.stream(fs.listStatus(new Path("/history/registers", register)))
        .map(status -> status.getPath().getName()).collect(Collectors.joining(",")));
  }

  void swap(String register, String value) {
    Path directory = new Path("/history/registers", register);
    String old = get(register);
    if (old != null) request("swap", register, old + ">" + value, () -> fs.rename(new Path(directory, old), new Path(directory, value)));
    pause(50);
  }

  /** Runs a request and records it. Returns null if it fails. */
  <T> T request(String kind, String key, Object argument, Callable<T> call) {
    long startUs = System.nanoTime() / 1000;
    T result = null;
    String outcome;
    try {
      result = call.call();
      outcome = result.toString();
    } catch (Exception error) {
      outcome = "error " + error.toString().replaceAll("\\s+", " ");
    }
    history.println(String.join("\t", "" + startUs, "" + System.nanoTime() / 1000, name, kind, key, "" + argument, outcome));
    if (result == null) pause(300);
    return result;
  }

  static byte[] record(String file, int index) {
    return (String.format("%-31s\n", file + " " + index)).repeat(RECORD_BYTES / 32).getBytes();
  }

  static void pause(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }
}

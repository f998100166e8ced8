import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Runs loads with Hadoop's client. Each line of the input is a load, "OPERATION KEY=VALUE...", optionally followed by
 * background loads after a "+", which run until the first load ends. Each line of the output has the first load's result as JSON.
 *
 * Operation number i uses the file NAME + i % FILES, of LENGTH bytes, and transfers SIZE bytes. A load has THREADS threads, starts
 * at most RATE operations per second, and ends after COUNT operations or SECONDS, or when the local file WHILE is removed.
 */
public class DiskLoad {
  static final byte[] DATA = new byte[1 << 20];
  static final int FOOTER_BYTES = 16384, COLUMNS = 3;
  /** Successive preads of a file are this far apart, so that one does not profit from the readahead of another. */
  static final long PREAD_STRIDE = 8 << 20;
  static FileSystem fs;
  static volatile Exception failure;

  final String operation;
  final Map<String, String> keys = new HashMap<>();
  final AtomicLong next = new AtomicLong(), bytes = new AtomicLong();
  final List<Double> latenciesMs = Collections.synchronizedList(new ArrayList<>());
  final List<Thread> threads = new ArrayList<>();
  final long startNs = System.nanoTime();
  volatile long deadlineNs, endNs = startNs;

  DiskLoad(String text) {
    String[] words = text.trim().split(" +");
    operation = words[0];
    for (int i = 1; i < words.length; i++) keys.put(words[i].split("=")[0], words[i].split("=")[1]);
    deadlineNs = startNs + TimeUnit.SECONDS.toNanos(get("seconds", 600));
    for (int i = 0; i < get("threads", 1); i++) threads.add(new Thread(this::work));
    threads.forEach(Thread::start);
  }

  long get(String key, long otherwise) {
    return keys.containsKey(key) ? Long.parseLong(keys.get(key)) : otherwise;
  }

  boolean isRunning() {
    return System.nanoTime() < deadlineNs && (!keys.containsKey("while") || new File(keys.get("while")).exists());
  }

  void work() {
    byte[] buffer = new byte[2 << 20];
    boolean isLog = operation.equals("hflush") || operation.equals("hsync");
    try (FSDataOutputStream log = isLog ? fs.create(new Path("/log-" + UUID.randomUUID())) : null) {
      for (long i; isRunning() && (i = next.getAndIncrement()) < get("count", Long.MAX_VALUE); ) {
        if (keys.containsKey("rate")) TimeUnit.NANOSECONDS.sleep(startNs + i * 1_000_000_000L / get("rate", 0) - System.nanoTime());
        long beforeNs = System.nanoTime();
        runOnce(i, buffer, log);
        endNs = System.nanoTime();
        latenciesMs.add((endNs - beforeNs) / 1e6);
      }
    } catch (Exception e) {
      failure = e;
    }
  }

  void runOnce(long i, byte[] buffer, FSDataOutputStream log) throws Exception {
    long files = get("files", Long.MAX_VALUE), length = get("length", 0);
    int size = (int) get("size", 0);
    Path path = new Path(keys.getOrDefault("name", "/") + i % files);
    switch (operation) {
      case "write" -> {
        try (FSDataOutputStream out = fs.create(path)) {
          for (long left = length; left > 0 && isRunning(); left -= DATA.length) {
            int piece = (int) Math.min(left, DATA.length);
            out.write(DATA, 0, piece);
            bytes.addAndGet(piece);
          }
        }
      }
      case "read" -> {
        try (FSDataInputStream in = fs.open(path)) {
          for (int count; isRunning() && (count = in.read(buffer)) > 0; ) bytes.addAndGet(count);
        }
      }
      case "pread" -> {
        try (FSDataInputStream in = fs.open(path)) {
          // The factor is coprime to the number of strides, so it visits them in a scattered order.
          long stride = i / files * 5 % (length / PREAD_STRIDE);
          in.readFully(stride * PREAD_STRIDE + new SplittableRandom(i).nextLong(PREAD_STRIDE / 4), buffer, 0, size);
        }
      }
      // The footer and some column chunks, each with a seek and a plain read, as Parquet's reader does.
      case "parquet" -> {
        try (FSDataInputStream in = fs.open(path)) {
          in.seek(length - FOOTER_BYTES);
          in.readFully(buffer, 0, FOOTER_BYTES);
          for (int column = 0; column < COLUMNS; column++) {
            in.seek(column * (length / COLUMNS) + 12345);
            in.readFully(buffer, 0, size);
          }
        }
      }
      case "hflush" -> {
        log.write(DATA, 0, size);
        log.hflush();
      }
      case "hsync" -> {
        log.write(DATA, 0, size);
        log.hsync();
      }
      default -> throw new IllegalArgumentException(operation);
    }
  }

  void join() throws InterruptedException {
    for (Thread thread : threads) thread.join();
  }

  String result() {
    Collections.sort(latenciesMs);
    int count = latenciesMs.size();
    double seconds = (endNs - startNs) / 1e9;
    return String.format(Locale.ROOT, "{\"perSecond\":%f,\"megabytes\":%f,\"megabytesPerSecond\":%f,\"medianMs\":%f,\"maxMs\":%f}",
        count / seconds, bytes.get() / 1e6, bytes.get() / seconds / 1e6, latenciesMs.get(count / 2), latenciesMs.get(count - 1));
  }

  public static void main(String[] args) throws Exception {
    new Random(1).nextBytes(DATA);
    fs = FileSystem.get(new Configuration());
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = lines.readLine()) != null; ) {
      failure = null;
      List<DiskLoad> loads = Arrays.stream(line.split("\\+")).map(DiskLoad::new).toList();
      loads.get(0).join();
      for (DiskLoad load : loads) load.deadlineNs = load.startNs;
      for (DiskLoad load : loads) load.join();
      if (failure == null) System.out.println(loads.get(0).result());
      else System.out.println("{\"error\":\"" + failure.toString().replaceAll("[\"\\\\\\p{Cntrl}]", " ") + "\"}");
    }
  }
}

import java.net.URI;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/**
 * Metadata operations through Hadoop's client. Arguments: FILES PER_DIRECTORY, which describe the prepared trees (see
 * bench/src/metadata/rounds/operations.ts). For each input line "OPERATION URI SECONDS THREADS PERIOD_MS", it prints the number of
 * operations, the elapsed ms, and the median and p99 of the latency in ms. A thread begins at most one operation in each period.
 */
public class Metadata {
  static int files, perDirectory;
  /** Numbers the new files and directories. */
  static final AtomicInteger made = new AtomicInteger();

  static Path path(String tree, int number) {
    return new Path("/bench/" + tree + "/d" + number / perDirectory + "/f" + number);
  }

  static void check(boolean holds) {
    if (!holds) throw new AssertionError("unexpected reply");
  }

  /** Threads work on different files. An odd step of a rename undoes the step before it. */
  static void run(DistributedFileSystem fs, String operation, int thread, int threads, int step) throws Exception {
    int share = files / threads, file = thread * share + step % share;
    switch (operation) {
      case "getFileInfo" -> check(fs.getFileStatus(path("blocks", file)).isFile());
      case "getListing" -> check(fs.listStatus(path("blocks", file * perDirectory % files).getParent()).length == perDirectory);
      case "getBlockLocations" -> check(fs.getFileBlockLocations(path("blocks", file), 0, 1)[0].getNames().length == 3);
      case "mkdirs" -> check(fs.mkdirs(path("hadoop", made.getAndIncrement())));
      case "create" -> fs.create(path("hadoop", made.getAndIncrement())).close();
      case "rename" -> {
        int renamed = thread * share + step / 2 % share;
        Path[] names = {path("files", renamed), path("renamed", renamed)};
        fs.rename(names[step % 2], names[1 - step % 2], Options.Rename.NONE);
      }
      case "delete" -> {
        Path path = path("files", file).suffix(".tmp");
        fs.create(path).close();
        check(fs.delete(path, false));
      }
      default -> throw new IllegalArgumentException(operation);
    }
  }

  public static void main(String[] args) throws Exception {
    files = Integer.parseInt(args[0]);
    perDirectory = Integer.parseInt(args[1]);
    ExecutorService pool = Executors.newCachedThreadPool();
    try (Scanner input = new Scanner(System.in)) {
      while (input.hasNext()) {
        String operation = input.next();
        DistributedFileSystem fs = (DistributedFileSystem) FileSystem.get(URI.create(input.next()), new Configuration());
        long start = System.nanoTime(), end = start + input.nextLong() * 1_000_000_000;
        int threads = input.nextInt();
        long period = input.nextLong() * 1_000_000;
        List<Callable<long[]>> clients = new ArrayList<>();
        for (int each = 0; each < threads; each++) {
          int thread = each;
          clients.add(() -> {
            var latencies = java.util.stream.LongStream.builder();
            for (int step = 0; step % 2 == 1 || System.nanoTime() < end; step++) {
              TimeUnit.NANOSECONDS.sleep(start + step * period - System.nanoTime());
              long before = System.nanoTime();
              run(fs, operation, thread, threads, step);
              latencies.add(System.nanoTime() - before);
            }
            return latencies.build().toArray();
          });
        }
        List<long[]> parts = new ArrayList<>();
        for (Future<long[]> each : pool.invokeAll(clients)) parts.add(each.get());
        long elapsed = System.nanoTime() - start;
        long[] all = parts.stream().flatMapToLong(Arrays::stream).sorted().toArray();
        System.out.println(all.length + " " + elapsed / 1e6 + " " + all[all.length / 2] / 1e6 + " " + all[(int) (all.length * 0.99)] / 1e6);
      }
    } finally {
      pool.shutdown();
    }
  }
}

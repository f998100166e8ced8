import java.net.URI;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.*;

/**
 * Small files through Hadoop's client. Arguments: BYTES THREADS. For each input line "write|read DIRECTORY_URI SECONDS", it prints
 * the number of files. A read cycles through all files that were written to that directory, and compares their bytes.
 */
public class SmallFiles {
  static byte[] content(int number, int size) {
    byte[] bytes = new byte[size];
    new Random(number).nextBytes(bytes);
    return bytes;
  }

  public static void main(String[] args) throws Exception {
    int size = Integer.parseInt(args[0]), threads = Integer.parseInt(args[1]);
    Map<String, AtomicInteger> written = new HashMap<>();
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try (Scanner input = new Scanner(System.in)) {
      while (input.hasNext()) {
        boolean writes = input.next().equals("write");
        String directory = input.next();
        FileSystem fs = FileSystem.get(URI.create(directory), new Configuration());
        AtomicInteger files = written.computeIfAbsent(directory, key -> new AtomicInteger()), done = new AtomicInteger();
        long end = System.nanoTime() + input.nextLong() * 1_000_000_000;
        Callable<Void> client = () -> {
          while (System.nanoTime() < end) {
            int turn = done.getAndIncrement(), number = writes ? files.getAndIncrement() : turn % files.get();
            Path path = new Path(directory + "/" + number % 50 + "/" + number);
            if (writes) {
              try (FSDataOutputStream out = fs.create(path)) { out.write(content(number, size)); }
            } else {
              try (FSDataInputStream in = fs.open(path)) {
                if (!Arrays.equals(in.readAllBytes(), content(number, size))) throw new AssertionError(path);
              }
            }
          }
          return null;
        };
        for (Future<Void> each : pool.invokeAll(Collections.nCopies(threads, client))) each.get();
        System.out.println(done.get());
      }
    } finally {
      pool.shutdown();
    }
  }
}

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;

/**
 * The clients of day_two.sh, with the Hadoop that Spark brings along.
 *
 * <p>"write" runs Spark, a writer that keeps one file open and calls hflush, and a writer of small files. It prints "ack PATH SIZE",
 * "FAILED PATH TEXT" and "took MS PATH" for a slow write. "check" reads such lines, and prints "lost PATH TEXT" for each that is wrong.
 */
public final class Clients {
  private static final int RECORD_BYTES = 1000;
  private static final int ROWS = 10_000;
  private static final long SLOW_MS = 5000;

  private interface Work {
    void run(Path path) throws Exception;
  }

  public static void main(String[] args) throws Exception {
    FileSystem fs = FileSystem.get(new Configuration());
    SparkSession spark = SparkSession.builder().master("local[1]").config("spark.ui.enabled", "false").config("spark.log.level", "WARN")
        .config("spark.driver.host", "localhost").config("spark.sql.shuffle.partitions", "1").getOrCreate();
    if (args[0].equals("check")) {
      check(fs, spark);
      spark.stop();
      return;
    }
    repeat("spark", 30_000, path -> {
      spark.range(0, ROWS, 1, 2).write().parquet(path.toString());
      checkTable(spark, path);
      System.out.println("ack " + path + " " + ROWS);
    });
    repeat("small", 1000, path -> timed(path, same -> {
      try (FSDataOutputStream out = fs.create(path, false)) {
        out.write(record(0));
      }
      System.out.println("ack " + path + " " + RECORD_BYTES);
    }));
    repeat("log", 1000, path -> {
      FSDataOutputStream out = fs.create(path, false);
      for (; ; Thread.sleep(500)) {
        timed(path, same -> {
          out.write(record((int) (out.getPos() / RECORD_BYTES)));
          out.hflush();
        });
        System.out.println("ack " + path + " " + out.getPos());
      }
    });
  }

  /** Starts a thread that does the work with one new path after another. */
  private static void repeat(String name, long pauseMs, Work work) {
    new Thread(() -> {
      for (; ; LockSupport.parkNanos(pauseMs * 1_000_000)) {
        Path path = new Path("/work/" + name + "/" + System.currentTimeMillis());
        try {
          work.run(path);
        } catch (Exception error) {
          System.out.println("FAILED " + path + " " + error.toString().replace('\n', ' '));
        }
      }
    }).start();
  }

  private static void timed(Path path, Work work) throws Exception {
    long started = System.currentTimeMillis();
    work.run(path);
    long ms = System.currentTimeMillis() - started;
    if (ms >= SLOW_MS) System.out.println("took " + ms + " " + path);
  }

  private static byte[] record(int number) {
    byte[] bytes = new byte[RECORD_BYTES];
    new Random(number).nextBytes(bytes);
    return bytes;
  }

  private static void checkTable(SparkSession spark, Path path) throws IOException {
    long sum = spark.read().schema("id long").parquet(path.toString()).selectExpr("coalesce(sum(id), 0)").first().getLong(0);
    if (sum != (long) ROWS * (ROWS - 1) / 2) throw new IOException("the sum is " + sum);
  }

  private static void check(FileSystem fs, SparkSession spark) throws IOException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = lines.readLine()) != null; ) {
      String[] words = line.split(" ");
      Path path = new Path(words[1]);
      try {
        if (words[1].startsWith("/work/spark/")) checkTable(spark, path);
        else checkRecords(fs, path, Integer.parseInt(words[2]) / RECORD_BYTES);
        System.out.println("intact " + path);
      } catch (Exception error) {
        System.out.println("lost " + path + " " + error.toString().replace('\n', ' '));
      }
    }
  }

  private static void checkRecords(FileSystem fs, Path path, int count) throws IOException {
    try (FSDataInputStream in = fs.open(path)) {
      byte[] bytes = new byte[RECORD_BYTES];
      for (int number = 0; number < count; number++) {
        in.readFully(bytes);
        if (!Arrays.equals(bytes, record(number))) throw new IOException("record " + number + " has other bytes");
      }
    }
  }
}

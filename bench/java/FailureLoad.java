import java.io.*;
import java.net.InetSocketAddress;
import java.util.*;
import java.util.concurrent.*;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.*;
import org.apache.hadoop.hdfs.protocol.DatanodeInfo;

/**
 * Hadoop's client for bench/src/failures. Each line of the input is a request, and gets a line of JSON.
 *
 *   open-logs    opens 16 files, and flushes a record to each of them every second
 *   close-logs   closes and verifies them, and returns the number of failed ones and the others' longest hflush in seconds
 *   prepare      creates what the next request needs, with replicas on dn1
 *   measure      returns the durations in seconds of operations that begin after dn1 has frozen
 *
 * Any other failure, and a wrong byte, ends the program.
 */
public class FailureLoad {
  interface Step { void run() throws Exception; }

  static final int LOGS = 16, FILES = 40, FILE_BYTES = 16384, RECORD_BYTES = 1000;
  static final byte[] DATA = new byte[4 << 20];
  static final ExecutorService threads = Executors.newCachedThreadPool();
  /** The result of each log is the duration of its longest hflush. */
  static final List<Future<Double>> logs = new ArrayList<>();
  static DistributedFileSystem fs;
  static Path abandoned;
  static volatile boolean isClosing;

  public static void main(String[] args) {
    try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in))) {
      new Random(1).nextBytes(DATA);
      fs = (DistributedFileSystem) FileSystem.get(new HdfsConfiguration());
      for (String request; (request = input.readLine()) != null; ) {
        System.out.println(switch (request) {
          case "open-logs" -> openLogs();
          case "close-logs" -> closeLogs();
          case "prepare" -> prepare();
          case "measure" -> measure();
          default -> throw new IllegalArgumentException(request);
        });
      }
    } catch (Exception error) {
      error.printStackTrace();
    }
    Runtime.getRuntime().halt(1);
  }

  static String openLogs() throws Exception {
    for (int i = 0; i < LOGS; i++) startLog();
    return "{}";
  }

  static String closeLogs() throws Exception {
    isClosing = true;
    int failed = 0;
    double longest = 0;
    for (Future<Double> log : logs) {
      try {
        longest = Math.max(longest, log.get());
      } catch (ExecutionException error) {
        if (!(error.getCause() instanceof IOException)) throw error;
        failed++;
      }
    }
    return "{\"failed\":" + failed + ",\"longest\":" + longest + "}";
  }

  static String prepare() throws Exception {
    for (int i = 0; i < FILES; i++) write(new Path("/in/" + i));
    startLog("dn1", "dn2", "dn3");
    startLog("dn2", "dn1", "dn3");
    startLog("dn2", "dn3", "dn1");
    abandoned = new Path("/abandoned");
    var abort = DFSOutputStream.class.getDeclaredMethod("abort");
    abort.setAccessible(true);
    abort.invoke(createFlushed(abandoned, "dn1", "dn2", "dn3").getWrappedStream());
    return "{}";
  }

  /** One new file and one open begin every second, like the tasks of many jobs. */
  static String measure() throws Exception {
    Future<Double> lease = threads.submit(() -> secondsOf(FailureLoad::recoverLease));
    List<Future<Double>> creates = new ArrayList<>(), opens = new ArrayList<>();
    for (int i = 0; i < FILES; i++, Thread.sleep(1000)) {
      Path output = new Path("/out/" + i), input = new Path("/in/" + i);
      creates.add(threads.submit(() -> secondsOf(() -> write(output))));
      opens.add(threads.submit(() -> secondsOf(() -> verify(input, FILE_BYTES))));
    }
    isClosing = true;
    return String.format(Locale.ROOT, "{\"creates\":%f,\"opens\":%f,\"first\":%f,\"second\":%f,\"third\":%f,\"lease\":%f}",
        sum(creates), sum(opens), logs.get(0).get(), logs.get(1).get(), logs.get(2).get(), lease.get());
  }

  /** Repeats the call after 4 s and then every 64 s, as HBase's RecoverLeaseFSUtils does. */
  static void recoverLease() throws Exception {
    for (int second = 0; !(second == 0 || second % 64 == 4 ? fs.recoverLease(abandoned) : fs.isFileClosed(abandoned)); second++) {
      Thread.sleep(1000);
    }
    if (fs.getFileStatus(abandoned).getLen() != RECORD_BYTES) throw new AssertionError(abandoned + " has a wrong length");
  }

  static void startLog(String... pipeline) throws Exception {
    Path path = new Path("/logs/" + UUID.randomUUID());
    FSDataOutputStream out = createFlushed(path, pipeline);
    logs.add(threads.submit(() -> {
      double longest = 0;
      for (; !isClosing; Thread.sleep(1000)) longest = Math.max(longest, secondsOf(() -> flushRecord(out)));
      int length = (int) out.getPos();
      out.close();
      verify(path, length);
      return longest;
    }));
  }

  /** Creates a file with one record. If hosts are named, it repeats that until the pipeline has them in this order. */
  static FSDataOutputStream createFlushed(Path path, String... hosts) throws Exception {
    var favored = Arrays.stream(hosts).map(host -> new InetSocketAddress(host, 9866)).toArray(InetSocketAddress[]::new);
    for (int attempt = 0; attempt < 100; attempt++) {
      FSDataOutputStream out = fs.create(path, FsPermission.getFileDefault(), true, 4096, (short) 3, 128 << 20, null, favored);
      flushRecord(out);
      DatanodeInfo[] pipeline = ((DFSOutputStream) out.getWrappedStream()).getPipeline();
      if (hosts.length == 0 || Arrays.equals(hosts, Arrays.stream(pipeline).map(DatanodeInfo::getHostName).toArray())) return out;
      out.close();
    }
    throw new IllegalStateException("the namenode never chose the pipeline " + Arrays.toString(hosts));
  }

  static void flushRecord(FSDataOutputStream out) throws IOException {
    out.write(DATA, (int) out.getPos(), RECORD_BYTES);
    out.hflush();
  }

  static void write(Path path) throws IOException {
    try (var out = fs.create(path)) { out.write(DATA, 0, FILE_BYTES); }
  }

  static void verify(Path path, int length) throws IOException {
    try (var in = fs.open(path)) {
      byte[] bytes = in.readAllBytes();
      if (!Arrays.equals(bytes, 0, bytes.length, DATA, 0, length)) throw new AssertionError(path + " has wrong bytes");
    }
  }

  static double secondsOf(Step step) throws Exception {
    long start = System.nanoTime();
    step.run();
    return (System.nanoTime() - start) / 1e9;
  }

  static double sum(List<Future<Double>> durations) throws Exception {
    double sum = 0;
    for (Future<Double> duration : durations) sum += duration.get();
    return sum;
  }
}

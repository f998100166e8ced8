import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.security.PrivilegedExceptionAction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.security.UserGroupInformation;

/**
 * Makes random calls of several users to two filesystems, which must give the same answers, until a file appears: java
 * Operations SEED STOP_FILE OURS THEIRS ENDPOINT=OURS,THEIRS... The first two addresses are hdfs:// addresses for
 * superusers. Prints a line when it has begun, and each difference with all calls that led to it. The exit code is 1 if
 * there was one.
 */
public final class Operations {
  private static final int CALLS = 60;
  private static final AtomicInteger DIFFERENCES = new AtomicInteger();
  private static final AtomicInteger MADE = new AtomicInteger();

  private final String endpoint;
  private final String[] uris;
  private final DistributedFileSystem[] superusers;
  private final Map<String, FileSystem> open = new HashMap<>();

  private Operations(String endpoint, String[] uris, DistributedFileSystem[] superusers) {
    this.endpoint = endpoint;
    this.uris = uris;
    this.superusers = superusers;
  }

  public static void main(String[] args) throws Exception {
    FileSystem.enableSymlinks();
    DistributedFileSystem[] superusers = {superuser(args[2]), superuser(args[3])};
    for (DistributedFileSystem fs : superusers) {
      fs.mkdirs(new Path("/user"));
      fs.setPermission(new Path("/user"), new FsPermission("777"));
    }
    System.out.println("begun");
    List<Thread> threads = new ArrayList<>();
    for (int i = 4; i < args.length; i++) {
      String[] pair = args[i].split("=", 2);
      Operations operations = new Operations(pair[0], pair[1].split(","), superusers);
      Thread thread = new Thread(() -> operations.run(Long.parseLong(args[0]), args[1]));
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) thread.join();
    System.out.println(MADE + " calls, " + DIFFERENCES + " answers differ");
    System.exit(DIFFERENCES.get() == 0 ? 0 : 1);
  }

  private static DistributedFileSystem superuser(String uri) throws IOException {
    return (DistributedFileSystem) FileSystem.newInstance(URI.create(uri), new Configuration());
  }

  private void run(long seed, String stopFile) {
    try {
      for (long number = seed; !Files.exists(Paths.get(stopFile)); number++) compare(number);
    } catch (Exception error) {
      DIFFERENCES.incrementAndGet();
      error.printStackTrace();
    }
  }

  /** One run in its own directory. It ends when the two trees may differ. */
  private void compare(long seed) throws Exception {
    Random random = new Random(seed);
    Path directory = new Path("/" + endpoint + seed);
    for (DistributedFileSystem fs : superusers) {
      fs.mkdirs(directory);
      fs.setPermission(directory, new FsPermission("777"));
    }
    StringBuilder history = new StringBuilder();
    for (int i = 0; i < CALLS; i++) {
      AnyCall call = AnyCall.next(random, directory);
      history.append("  ").append(call.user().isEmpty() ? "superuser" : call.user()).append(' ').append(call.text());
      String ours = Answer.of(call, fileSystem(0, call.user()));
      String theirs = Answer.of(call, fileSystem(1, call.user()));
      MADE.incrementAndGet();
      history.append(" -> ").append(theirs).append('\n');
      if (!ours.equals(theirs) && !onPurpose(call, ours, theirs)) {
        DIFFERENCES.incrementAndGet();
        System.out.println(endpoint + " " + seed + "\n" + history + "    got    " + ours + "\n    wanted " + theirs);
        return;
      }
      // When Apache finds that a quota is exceeded, it keeps the part of the change that it has already made.
      if (theirs.contains("Quota") && theirs.contains("Exceeded")) return;
      if (call.text().startsWith("truncate") && theirs.equals("false")) closed(new Path(call.text().split(" ")[1]));
    }
  }

  /** Answers of rfs that differ on purpose. The reasons are in src/differential/intended-differences.ts. */
  private static boolean onPurpose(AnyCall call, String ours, String theirs) {
    boolean refused = ours.startsWith("AccessControlException");
    boolean alsoThere = theirs.startsWith("AccessControlException");
    return call.text().startsWith("content") && refused && theirs.startsWith("FileNotFoundException")
        || refused && ours.contains("access=READ_EXECUTE") && theirs.contains("access=READ_EXECUTE")
        || alsoThere && theirs.contains("denied by sticky bit")
        // Only over WebHDFS, Apache checks permissions for everything that exists now.
        || call.text().startsWith("difference") && alsoThere;
  }

  /** Waits until the last block of a truncated file has its new length. */
  private void closed(Path path) throws Exception {
    for (DistributedFileSystem fs : superusers) {
      while (!fs.isFileClosed(path)) Thread.sleep(50);
    }
  }

  private FileSystem fileSystem(int side, String user) throws Exception {
    String key = side + user;
    if (!open.containsKey(key)) {
      PrivilegedExceptionAction<FileSystem> connect =
          () -> FileSystem.newInstance(URI.create(uris[side]), new Configuration());
      UserGroupInformation who =
          user.isEmpty() ? UserGroupInformation.getCurrentUser() : UserGroupInformation.createRemoteUser(user);
      open.put(key, who.doAs(connect));
    }
    return open.get(key);
  }
}

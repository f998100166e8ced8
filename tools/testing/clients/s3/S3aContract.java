import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.contract.*;
import org.junit.runner.JUnitCore;
import org.junit.runner.Result;
import org.junit.runner.notification.Failure;
import org.junit.runner.notification.RunListener;

/** Runs Hadoop's contract tests with S3A. Maven Central has no jar with those of hadoop-aws, so the options are set here. */
public class S3aContract extends AbstractBondedFSContract {
  private static final String[] PROMISED = {
    "is-blobstore", "create-visibility-delayed", "is-case-sensitive", "rename-remove-dest-if-empty-dir",
    "supports-getfilestatus", "supports-seek", "supports-seek-on-closed-file", "rejects-seek-past-eof",
    "supports-strict-exceptions", "supports-unbuffer", "supports-multipartuploader", "supports-content-check",
    "create-file-under-file-allowed", "rename-creates-dest-dirs",
  };
  /** The tests that S3A cannot pass with any server, and why. */
  private static final Map<String, String> OF_S3A = Map.of(
      "testRenameDirIntoExistingDir", "S3A moves the files of a directory, and not the directory, into an empty one");

  S3aContract(Configuration conf) {
    super(conf);
    for (String option : PROMISED) conf.setBoolean("fs.contract." + option, true);
    conf.set("fs.contract.test.fs.s3a", "s3a://contract/");
    conf.set("fs.s3a.endpoint", System.getenv("AWS_ENDPOINT_URL"));
    conf.set("fs.s3a.endpoint.region", "us-east-1");
    conf.setBoolean("fs.s3a.path.style.access", true);
    conf.setInt("fs.s3a.retry.limit", 1);
  }

  @Override public String getScheme() { return "s3a"; }

  @Override public Path getTestPath() { return new Path("/test"); }

  public static class Create extends AbstractContractCreateTest {
    @Override protected AbstractFSContract createContract(Configuration conf) { return new S3aContract(conf); }
  }

  public static class Delete extends AbstractContractDeleteTest {
    @Override protected AbstractFSContract createContract(Configuration conf) { return new S3aContract(conf); }
  }

  public static class GetFileStatus extends AbstractContractGetFileStatusTest {
    @Override protected AbstractFSContract createContract(Configuration conf) { return new S3aContract(conf); }
  }

  public static class Mkdir extends AbstractContractMkdirTest {
    @Override protected AbstractFSContract createContract(Configuration conf) { return new S3aContract(conf); }
  }

  public static class Open extends AbstractContractOpenTest {
    // S3A says so of every file.
    @Override protected boolean areZeroByteFilesEncrypted() { return true; }
    @Override protected AbstractFSContract createContract(Configuration conf) { return new S3aContract(conf); }
  }

  public static class Rename extends AbstractContractRenameTest {
    @Override protected AbstractFSContract createContract(Configuration conf) { return new S3aContract(conf); }
  }

  public static class Seek extends AbstractContractSeekTest {
    @Override protected AbstractFSContract createContract(Configuration conf) { return new S3aContract(conf); }
  }

  public static class Etag extends AbstractContractEtagTest {
    @Override protected AbstractFSContract createContract(Configuration conf) { return new S3aContract(conf); }
  }

  public static class ContentSummary extends AbstractContractContentSummaryTest {
    @Override protected AbstractFSContract createContract(Configuration conf) { return new S3aContract(conf); }
  }

  public static void main(String[] args) {
    AtomicInteger skipped = new AtomicInteger();
    JUnitCore junit = new JUnitCore();
    junit.addListener(new RunListener() {
      @Override public void testAssumptionFailure(Failure failure) { skipped.incrementAndGet(); }
    });
    Result result = junit.run(S3aContract.class.getDeclaredClasses());
    int unexpected = 0;
    for (Failure failure : result.getFailures()) {
      String reason = OF_S3A.get(failure.getDescription().getMethodName());
      if (reason == null) unexpected++;
      String text = reason == null ? failure.getException().toString().lines().findFirst().get() : reason;
      System.out.printf("%s %s: %s%n", reason == null ? "WRONG" : "known", failure.getTestHeader(), text);
    }
    int passed = result.getRunCount() - result.getFailureCount() - skipped.get();
    System.out.printf("%s Hadoop's contract tests over s3a://: %d passed, %d failed, %d skipped themselves%n",
        unexpected == 0 ? "ok" : "WRONG", passed, result.getFailureCount(), skipped.get());
    System.exit(unexpected == 0 ? 0 : 1);
  }
}

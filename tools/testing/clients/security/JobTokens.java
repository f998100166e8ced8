import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.Credentials;
import org.apache.hadoop.security.token.Token;

/** JobTokens FILE: writes the tokens that a job gets from the file system. It also renews and cancels such tokens. */
public class JobTokens {
  public static void main(String[] args) throws Exception {
    Configuration conf = new Configuration();
    FileSystem fs = FileSystem.get(conf);
    for (Token<?> token : fs.addDelegationTokens("alice", new Credentials())) {
      if (token.renew(conf) < System.currentTimeMillis()) throw new AssertionError("not renewed: " + token.getKind());
      token.cancel(conf);
    }
    Credentials credentials = new Credentials();
    if (fs.addDelegationTokens("alice", credentials).length != 2) throw new AssertionError("the KMS has given no token");
    credentials.writeTokenStorageFile(new Path("file://" + new java.io.File(args[0]).getAbsolutePath()), conf);
  }
}

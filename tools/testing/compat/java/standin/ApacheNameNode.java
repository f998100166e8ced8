package standin;

import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.server.namenode.NameNode;

/** Apache's namenode. The lifetime of block tokens may have a unit, as in rfs: Apache's setting knows only minutes. */
public class ApacheNameNode {
  public static final String TOKEN_LIFETIME = "dfs.block.access.token.lifetime";

  public static void main(String[] args) throws Exception {
    Configuration conf = new HdfsConfiguration();
    long lifetimeMs = conf.getTimeDuration(TOKEN_LIFETIME, 0, TimeUnit.MINUTES, TimeUnit.MILLISECONDS);
    conf.setLong(TOKEN_LIFETIME, TimeUnit.MILLISECONDS.toMinutes(lifetimeMs));
    try {
      NameNode namenode = NameNode.createNameNode(args, conf);
      var tokens = namenode.getNamesystem().getBlockManager().getBlockTokenSecretManager();
      if (tokens != null) tokens.setTokenLifetime(lifetimeMs);
      namenode.join();
    } catch (Exception e) { e.printStackTrace(); System.exit(1); }
  }
}

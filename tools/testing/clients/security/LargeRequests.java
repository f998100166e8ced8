import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.protocol.Block;
import org.apache.hadoop.hdfs.protocol.BlockListAsLongs;
import org.apache.hadoop.hdfs.protocol.DatanodeID;
import org.apache.hadoop.hdfs.protocolPB.DatanodeProtocolClientSideTranslatorPB;
import org.apache.hadoop.hdfs.security.token.block.ExportedBlockKeys;
import org.apache.hadoop.hdfs.server.common.HdfsServerConstants.NodeType;
import org.apache.hadoop.hdfs.server.common.StorageInfo;
import org.apache.hadoop.hdfs.server.datanode.DataNodeLayoutVersion;
import org.apache.hadoop.hdfs.server.datanode.FinalizedReplica;
import org.apache.hadoop.hdfs.server.protocol.*;
import org.apache.hadoop.util.VersionInfo;

/** The largest requests of Hadoop's own classes. `datanode` sends block reports, and `user` the calls of a client. */
public class LargeRequests {
  static final int REPLICAS = 1_000_000;

  public static void main(String[] args) throws Exception {
    Configuration conf = new HdfsConfiguration();
    if (args[0].equals("user")) user((DistributedFileSystem) FileSystem.get(conf));
    else for (boolean asBuffers : new boolean[] {true, false}) report(conf, asBuffers);
  }

  static void report(Configuration conf, boolean asBuffers) throws Exception {
    var uri = FileSystem.getDefaultUri(conf);
    try (var namenode = new DatanodeProtocolClientSideTranslatorPB(new InetSocketAddress(uri.getHost(), uri.getPort()), conf)) {
      NamespaceInfo info = namenode.versionRequest();
      var id = new DatanodeID("127.0.0.1", "localhost", "reporter-" + asBuffers, asBuffers ? 1 : 2, 3, 4, 5);
      var storageInfo = new StorageInfo(DataNodeLayoutVersion.getCurrentLayoutVersion(), info.getNamespaceID(),
          info.getClusterID(), info.getCTime(), NodeType.DATA_NODE);
      var registration = namenode.registerDatanode(
          new DatanodeRegistration(id, storageInfo, new ExportedBlockKeys(), VersionInfo.getVersion()));
      // The capabilities of the namenode decide the encoding.
      if (!asBuffers) info.setCapabilities(0);
      registration.setNamespaceInfo(info);
      var replicas = BlockListAsLongs.builder();
      for (int i = 0; i < REPLICAS; i++) replicas.add(new FinalizedReplica(new Block((1L << 30) + i, 128 << 20, 1001), null, null));
      var reports = new StorageBlockReport[] {new StorageBlockReport(new DatanodeStorage("DS-" + asBuffers), replicas.build())};
      namenode.blockReport(registration, info.getBlockPoolID(), reports, new BlockReportContext(1, 0, 1, 0));
      System.out.println("ok a report of a million replicas as " + (asBuffers ? "buffers" : "longs"));
    }
  }

  static void user(DistributedFileSystem fs) throws Exception {
    Path directory = new Path(fs.getHomeDirectory(), ("d".repeat(250) + "/").repeat(28));
    List<Path> paths = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      paths.add(new Path(directory, "f" + i));
      try (var out = fs.create(paths.get(i))) {
        out.write(i);
      }
    }
    int listed = 0;
    for (var listings = fs.batchedListStatusIterator(paths); listings.hasNext(); ) listed += listings.next().get().size();
    fs.concat(paths.get(0), paths.subList(1, 100).toArray(new Path[0]));
    fs.setXAttr(paths.get(0), "user.large", new byte[32_000]);
    if (listed != 100 || fs.getFileStatus(paths.get(0)).getLen() != 100 || fs.getXAttr(paths.get(0), "user.large").length != 32_000) {
      throw new AssertionError("a large request had a wrong result");
    }
    System.out.println("ok a batched listing and a concat of 700 KB, and the largest extended attribute");
  }
}

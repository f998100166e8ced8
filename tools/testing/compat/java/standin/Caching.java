package standin;

import java.io.IOException;
import java.lang.reflect.*;
import java.util.Arrays;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.protocol.*;
import org.apache.hadoop.hdfs.server.blockmanagement.DatanodeDescriptor;
import org.apache.hadoop.hdfs.server.namenode.CachedBlock;
import org.apache.hadoop.hdfs.server.protocol.NamenodeProtocols;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.util.*;

/** What TestCacheDirectives takes from inside a namenode, made from the answers that a client gets. */
public class Caching {
  /** The calls of ClientProtocol. Other classes need more of the namenode, so for them it stays a white box. */
  public static NamenodeProtocols rpc(DistributedFileSystem fs) {
    if (Arrays.stream(new Throwable().getStackTrace()).noneMatch(at -> at.getClassName().endsWith(".TestCacheDirectives")))
      throw new LinkageError("white box: getNameNodeRpc");
    ClientProtocol namenode = fs.getClient().getNamenode();
    return (NamenodeProtocols) Proxy.newProxyInstance(Caching.class.getClassLoader(), new Class<?>[] {NamenodeProtocols.class}, (self, method, args) -> {
      if (method.getDeclaringClass() != ClientProtocol.class) throw new LinkageError("white box: " + method);
      // A null cannot be sent.
      if (args[0] == null && method.getParameterTypes()[0] == CachePoolInfo.class) CachePoolInfo.validate(null);
      if (args[0] == null) args[0] = "";
      try {
        return method.invoke(namenode, args);
      } catch (InvocationTargetException e) {
        throw e.getCause() instanceof RemoteException remote ? remote.unwrapRemoteException() : e.getCause();
      }
    });
  }

  /** The blocks of all files that have a cached location. */
  public static GSet<CachedBlock, CachedBlock> cachedBlocks(DistributedFileSystem fs) throws IOException {
    GSet<CachedBlock, CachedBlock> found = new LightWeightGSet<>(64);
    for (RemoteIterator<LocatedFileStatus> files = fs.listFiles(new Path("/"), true); files.hasNext();) {
      for (LocatedBlock block : ((HdfsLocatedFileStatus) files.next()).getLocatedBlocks().getLocatedBlocks()) {
        CachedBlock cached = new CachedBlock(block.getBlock().getBlockId(), (short) 1, false);
        for (DatanodeInfo holder : block.getCachedLocations()) new DatanodeDescriptor(holder).getCached().add(cached);
        if (block.getCachedLocations().length > 0) found.put(cached);
      }
    }
    return found;
  }
}

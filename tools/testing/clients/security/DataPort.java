import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.Arrays;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.*;
import org.apache.hadoop.hdfs.protocol.*;
import org.apache.hadoop.hdfs.protocol.datatransfer.*;
import org.apache.hadoop.hdfs.protocol.proto.DataTransferProtos.BlockOpResponseProto;
import org.apache.hadoop.hdfs.protocol.proto.DataTransferProtos.Status;
import org.apache.hadoop.hdfs.security.token.block.BlockTokenIdentifier;
import org.apache.hadoop.hdfs.server.datanode.CachingStrategy;
import org.apache.hadoop.security.token.Token;

/** DataPort FILE TOKEN_LIFETIME_MS: Hadoop's client at protected data ports. /from-rfs has the bytes of FILE. */
public class DataPort {
  static byte[] data;

  public static void main(String[] args) throws Exception {
    data = Files.readAllBytes(Paths.get(args[0]));
    for (String suite : new String[] {"AES/CTR/NoPadding", ""}) {
      try (DistributedFileSystem fs = open(suite)) {
        String name = suite.isEmpty() ? "without AES" : "with AES";
        Path path = new Path("/" + name);
        try (FSDataOutputStream out = fs.create(path)) { out.write(data, 0, 1500000); }
        try (FSDataOutputStream out = fs.append(path)) { out.write(data, 1500000, data.length - 1500000); }
        check(Arrays.equals(fs.open(path).readAllBytes(), data), "Hadoop's client writes, appends and reads " + name);
        check(fs.getFileChecksum(path).equals(fs.getFileChecksum(new Path("/from-rfs"))), "checksums " + name);
      }
    }
    try (DistributedFileSystem fs = open("AES/CTR/NoPadding")) {
      outliveTokens(fs, Long.parseLong(args[1]));
    }
  }

  static DistributedFileSystem open(String suite) throws IOException {
    Configuration conf = new HdfsConfiguration();
    conf.set("dfs.encrypt.data.transfer.cipher.suites", suite);
    // Every read then needs a handshake.
    conf.setInt("dfs.client.socketcache.capacity", 0);
    return (DistributedFileSystem) FileSystem.newInstance(conf);
  }

  static void outliveTokens(DistributedFileSystem fs, long lifetimeMs) throws Exception {
    Path path = new Path("/long");
    FSDataOutputStream out = fs.create(path);
    out.write(data, 0, 1500000);
    out.hflush();
    check(fs.open(path).readAllBytes().length == 1500000, "a datanode tells the length of an open block for its token");
    FSDataInputStream in = fs.open(new Path("/from-rfs"));
    LocatedBlock old = locate(fs, 0);
    intrude(fs);
    Thread.sleep(lifetimeMs + 500);
    check(read(fs, locate(fs, 0), old.getBlockToken(), true) == Status.ERROR_ACCESS_TOKEN, "an expired token is refused");
    check(Arrays.equals(in.readAllBytes(), data), "a reader outlives its tokens and their key");
    out.write(data, 1500000, data.length - 1500000);
    out.close();
    check(Arrays.equals(fs.open(path).readAllBytes(), data), "a writer outlives its token and its key");
  }

  static void intrude(DistributedFileSystem fs) throws IOException {
    LocatedBlock block = locate(fs, 0);
    Token<BlockTokenIdentifier> token = block.getBlockToken();
    check(token.decodeIdentifier().getBlockId() == block.getBlock().getBlockId(), "Hadoop can read the token");
    check(read(fs, block, token, true) == Status.SUCCESS, "the token of a block is accepted");
    byte[] changed = token.getPassword().clone();
    changed[0] ^= 1;
    Token<BlockTokenIdentifier> forged = new Token<>(token.getIdentifier(), changed, token.getKind(), token.getService());
    check(read(fs, block, forged, true) == Status.ERROR_ACCESS_TOKEN, "a changed token is refused");
    check(read(fs, block, new Token<>(), true) == Status.ERROR_ACCESS_TOKEN, "a request without a token is refused");
    check(read(fs, locate(fs, 2000000), token, true) == Status.ERROR_ACCESS_TOKEN, "the token of another block is refused");
    check(read(fs, block, token, false) == Status.ERROR, "a connection without a handshake is refused");
  }

  static LocatedBlock locate(DistributedFileSystem fs, long offset) throws IOException {
    return fs.getClient().getLocatedBlocks("/from-rfs", offset, 1).get(0);
  }

  /** The status with which a datanode answers a read. */
  static Status read(DistributedFileSystem fs, LocatedBlock block, Token<BlockTokenIdentifier> token, boolean handshake)
      throws IOException {
    DatanodeInfo node = block.getLocations()[0];
    try (Socket socket = new Socket(node.getIpAddr(), node.getXferPort())) {
      IOStreamPair streams = new IOStreamPair(socket.getInputStream(), socket.getOutputStream());
      if (handshake) {
        DFSClient client = fs.getClient();
        client.clearDataEncryptionKey();
        streams = client.getSaslDataTransferClient()
            .socketSend(socket, streams.out, streams.in, client, locate(fs, 0).getBlockToken(), node);
      }
      new Sender(new java.io.DataOutputStream(new java.io.BufferedOutputStream(streams.out)))
          .readBlock(block.getBlock(), token, "intruder", 0, 1, true, CachingStrategy.newDefaultStrategy());
      return BlockOpResponseProto.parseDelimitedFrom(streams.in).getStatus();
    }
  }

  static void check(boolean holds, String what) {
    if (!holds) throw new AssertionError(what);
    System.out.println("ok " + what);
  }
}

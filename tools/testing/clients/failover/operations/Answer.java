import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.security.MessageDigest;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.ipc.RemoteException;

/**
 * The answer to a call, as text. Equal texts mean that the answers of two filesystems do not differ in anything that
 * matters.
 */
final class Answer {
  /** Times, inode ids, and names that clients choose themselves. */
  private static final String OWN = "DFSClient_\\w+-?\\w*|\\d{5,}|(?<=client )127[\\d.]+";
  /** Hadoop's client puts the server's message into a sentence of its own, together with everything that follows it. */
  private static final String SAID_AGAIN = "^(Path\\w+Exception: `[^']*').*";

  static String of(AnyCall call, FileSystem fs) {
    String text;
    try {
      text = text(call.work().on(fs));
    } catch (Exception error) {
      Exception cause = error instanceof RemoteException remote ? remote.unwrapRemoteException() : error;
      text = cause.getClass().getSimpleName() + ": " + String.valueOf(cause.getMessage()).split("\n")[0];
    }
    return text.replace(fs.getUri().toString(), "").replaceAll(OWN, "_").replaceAll(SAID_AGAIN, "$1");
  }

  private static String text(Object answer) throws Exception {
    if (answer == null) return "done";
    if (answer instanceof byte[] bytes) {
      return bytes.length + " " + HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes));
    }
    if (answer instanceof Map<?, ?> map) {
      Map<String, String> described = new TreeMap<>();
      for (Map.Entry<?, ?> each : map.entrySet()) described.put(each.getKey().toString(), text(each.getValue()));
      return described.toString();
    }
    if (answer instanceof FileStatus[] all) return text(List.of(all));
    if (answer instanceof Collection<?> all) {
      List<String> described = new ArrayList<>();
      for (Object each : all) described.add(text(each));
      return described.toString();
    }
    if (answer instanceof FileChecksum sum) return sum.getAlgorithmName() + " " + text(sum.getBytes());
    if (answer instanceof FileStatus status) return status(status);
    return answer.toString();
  }

  private static String status(FileStatus status) throws Exception {
    Path link = status.isSymlink() ? status.getSymlink() : null;
    return String.join(" ", status.getPath().toUri().getPath(), status.isDirectory() ? "directory" : "file",
        String.valueOf(status.getLen()), String.valueOf(status.getReplication()), status.getPermission().toString(),
        status.hasAcl() ? "+" : "-", status.getOwner(), status.getGroup(), link == null ? "" : link.toUri().getPath());
  }
}

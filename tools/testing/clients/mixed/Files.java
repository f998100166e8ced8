import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DFSOutputStream;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;

/** Hadoop's client for the mixed workload. Answers each line "VERB PATH BASE64" with "=BASE64" or "!ERROR". */
public class Files {
  /** The streams that stay open between calls. */
  static final Map<Path, FSDataOutputStream> streams = new HashMap<>();

  public static void main(String[] none) throws Exception {
    var fs = (DistributedFileSystem) FileSystem.get(new HdfsConfiguration());
    var lines = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = lines.readLine()) != null; ) {
      var words = line.split(" ", -1);
      try {
        var answer = call(fs, words[0], new Path(words[1]), Base64.getDecoder().decode(words[2]));
        System.out.println("=" + Base64.getEncoder().encodeToString(answer));
      } catch (Exception error) {
        System.out.println("!" + error.toString().replace('\n', ' '));
      }
    }
  }

  static byte[] call(DistributedFileSystem fs, String verb, Path path, byte[] bytes) throws Exception {
    switch (verb) {
      case "read" -> {
        try (var in = fs.open(path)) {
          return in.readAllBytes();
        }
      }
      case "write", "append" -> {
        try (var out = verb.equals("write") ? fs.create(path, true) : fs.append(path, appendFlags(fs, path), 4096, null)) {
          out.write(bytes);
        }
      }
      case "open" -> streams.put(path, fs.append(path, appendFlags(fs, path), 4096, null));
      case "abort" -> abort(streams.remove(path));
      default -> {
        var out = streams.get(path);
        out.write(bytes);
        if (verb.equals("hflush")) out.hflush();
        if (verb.equals("hsync")) out.hsync();
        if (verb.equals("close")) out.close();
      }
    }
    return new byte[0];
  }

  /** Leaves a stream as a killed writer would. */
  static void abort(FSDataOutputStream out) throws ReflectiveOperationException {
    if (out == null) return;
    var abort = DFSOutputStream.class.getDeclaredMethod("abort");
    abort.setAccessible(true);
    try {
      abort.invoke(out.getWrappedStream());
    } catch (InvocationTargetException failed) {
      // The stream repeats its earlier error.
    }
  }

  static EnumSet<CreateFlag> appendFlags(FileSystem fs, Path path) throws Exception {
    return fs.getFileStatus(path).isErasureCoded() ? EnumSet.of(CreateFlag.APPEND, CreateFlag.NEW_BLOCK) : EnumSet.of(CreateFlag.APPEND);
  }
}

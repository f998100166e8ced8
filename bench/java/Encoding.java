import java.lang.management.ManagementFactory;
import java.util.Random;
import org.apache.hadoop.io.erasurecode.ErasureCoderOptions;
import org.apache.hadoop.io.erasurecode.rawcoder.RSRawEncoder;

/** Encoding DATA_UNITS PARITY_UNITS STRIPES: the megabytes that Hadoop's Java coder encodes in a second of CPU time. */
public class Encoding {
  public static void main(String[] args) throws Exception {
    int dataUnits = Integer.parseInt(args[0]), parityUnits = Integer.parseInt(args[1]), stripes = Integer.parseInt(args[2]);
    byte[][] data = new byte[dataUnits][1 << 20], parity = new byte[parityUnits][1 << 20];
    for (byte[] cell : data) new Random().nextBytes(cell);
    var encoder = new RSRawEncoder(new ErasureCoderOptions(dataUnits, parityUnits));
    var threads = ManagementFactory.getThreadMXBean();
    long startNs = 0;
    // The first half warms up.
    for (int i = -stripes; i < stripes; i++) {
      if (i == 0) startNs = threads.getCurrentThreadCpuTime();
      encoder.encode(data, parity);
    }
    System.out.println(1e9 * stripes * dataUnits / (threads.getCurrentThreadCpuTime() - startNs));
  }
}

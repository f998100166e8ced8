import java.io.File;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Numbers ROOT COUNT: writes each number below COUNT once to files in ROOT/out, at 20,000 a second, with checkpoints in
 * ROOT/checkpoints. The job breaks twice on the way. Then Flink continues from the last checkpoint: it cuts the open
 * files back to the length that they had, and appends.
 *
 * <p>Numbers ROOT COUNT FILE: the job does not break, and is slow as long as the local FILE exists.
 */
public class Numbers {
  static final int PER_SECOND = 20_000;
  static final int BREAKS = 2;

  public static void main(String[] args) throws Exception {
    String root = args[0];
    long count = Long.parseLong(args[1]);
    Configuration settings = new Configuration();
    settings.setString("execution.checkpointing.interval", "400 ms");
    settings.setString("execution.checkpointing.dir", root + "/checkpoints");
    settings.setString("restart-strategy.type", "fixed-delay");
    settings.setString("restart-strategy.fixed-delay.attempts", "20");
    settings.setString("restart-strategy.fixed-delay.delay", "200 ms");
    StreamExecutionEnvironment flink = StreamExecutionEnvironment.getExecutionEnvironment(settings);
    flink.setParallelism(2);
    flink
        .fromSource(
            new DataGeneratorSource<>(number -> number, count, RateLimiterStrategy.perSecond(PER_SECOND), Types.LONG),
            WatermarkStrategy.noWatermarks(),
            "numbers")
        .map(args.length > 2 ? new Slow(new File(args[2])) : new Breaking(count))
        .sinkTo(FileSink.forRowFormat(new Path(root + "/out"), new SimpleStringEncoder<Long>()).build());
    flink.execute();
  }

  /** Prints the number of each attempt. */
  abstract static class Step extends RichMapFunction<Long, Long> {
    int attempt;

    @Override
    public void open(OpenContext context) {
      attempt = getRuntimeContext().getTaskInfo().getAttemptNumber();
      System.out.println("attempt " + attempt);
    }
  }

  /** Passes 100 numbers a second while the file exists, and prints each completed checkpoint. */
  static class Slow extends Step implements CheckpointListener {
    private final File file;

    Slow(File file) {
      this.file = file;
    }

    @Override
    public void notifyCheckpointComplete(long id) {
      System.out.println("checkpoint " + id);
    }

    @Override
    public Long map(Long number) throws InterruptedException {
      if (file.exists()) Thread.sleep(10);
      return number;
    }
  }

  /** Fails at the first number of the second third, and when the job has restarted, at the first one of the last third. */
  static class Breaking extends Step {
    private final long count;

    Breaking(long count) {
      this.count = count;
    }

    @Override
    public Long map(Long number) {
      if (attempt < BREAKS && number >= count * (attempt + 1) / (BREAKS + 1)) {
        throw new IllegalStateException("broken on purpose at " + number);
      }
      return number;
    }
  }
}

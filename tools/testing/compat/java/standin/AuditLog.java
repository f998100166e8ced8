package standin;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.apache.log4j.*;

/** Brings the lines of a namenode's audit file into the audit logger of the test's JVM. */
public class AuditLog {
  public static final String NAME = "org.apache.hadoop.hdfs.server.namenode.FSNamesystem.audit";
  /** A namenode may answer a call before it writes the line. */
  private static final int WRITE_DELAY_MS = 1000;
  private static boolean enabled;
  private static Path file;
  private static int replayed;

  /** Sets the logger up as Hadoop's build does. Namenodes that start afterwards write an audit file. */
  public static void enable() {
    Logger logger = Logger.getLogger(NAME);
    logger.setLevel(Level.INFO);
    if (!enabled) logger.addAppender(new AsyncAppender());
    enabled = true;
  }

  /** Makes a namenode of either kind write the file: by its settings, and by a file in its configuration directory. */
  public static void configure(File confDir, Map<String, String> settings) throws IOException {
    if (!enabled) return;
    file = confDir.toPath().resolveSibling("audit.log"); replayed = 0;
    settings.put("rfs.audit.file", file.toString());
    Files.createDirectories(confDir.toPath());
    Files.write(confDir.toPath().resolve("log4j.properties"), List.of("log4j.rootLogger=OFF", "log4j.logger." + NAME + "=INFO,audit",
        "log4j.appender.audit=org.apache.log4j.FileAppender", "log4j.appender.audit.File=" + file,
        "log4j.appender.audit.layout=org.apache.log4j.PatternLayout"));
  }

  public static void replay() {
    if (file == null) return;
    try {
      Thread.sleep(WRITE_DELAY_MS);
      List<String> lines = Files.readAllLines(file);
      while (replayed < lines.size()) Logger.getLogger(NAME).info(lines.get(replayed++));
    } catch (IOException | InterruptedException e) { throw new IllegalStateException(e); }
  }
}

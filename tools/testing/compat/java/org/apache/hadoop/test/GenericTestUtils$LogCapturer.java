package org.apache.hadoop.test;

import java.io.StringWriter;
import org.apache.log4j.*;
import standin.AuditLog;

/** Stand-in for the nested class with which tests read a log. Of the logs of daemons, only the audit log can be read. */
public class GenericTestUtils$LogCapturer {
  private final StringWriter output = new StringWriter();
  private final Appender appender = new WriterAppender(new PatternLayout(), output);
  private final Logger logger;

  private GenericTestUtils$LogCapturer(String name) {
    logger = "root".equalsIgnoreCase(name) ? Logger.getRootLogger() : Logger.getLogger(name);
    if (name.equals(AuditLog.NAME)) AuditLog.enable();
    logger.addAppender(appender);
  }

  public static GenericTestUtils$LogCapturer captureLogs(org.slf4j.Logger logger) { return new GenericTestUtils$LogCapturer(logger.getName()); }
  public static GenericTestUtils$LogCapturer captureLogs(Logger logger) { return new GenericTestUtils$LogCapturer(logger.getName()); }

  public String getOutput() {
    if (logger.getName().equals(AuditLog.NAME)) AuditLog.replay();
    else if (logger.getName().startsWith("org.apache.hadoop.hdfs.server.")) throw new LinkageError("white box: the log of " + logger.getName());
    return output.toString();
  }

  public void stopCapturing() { logger.removeAppender(appender); }
  public void clearOutput() { output.getBuffer().setLength(0); }
}

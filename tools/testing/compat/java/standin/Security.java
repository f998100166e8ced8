package standin;

import java.io.*;
import java.net.URL;
import java.nio.file.*;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.security.*;
import org.apache.hadoop.security.ssl.KeyStoreTestUtil;

/** Hands the KDC and the keystores that a test has made to the daemons. */
public class Security {
  private static final Map<String, String> SSL_FILES = Map.of(
      "dfs.https.server.keystore.resource", "ssl-server.xml", "hadoop.ssl.server.conf", "ssl-server.xml",
      "dfs.client.https.keystore.resource", "ssl-client.xml", "hadoop.ssl.client.conf", "ssl-client.xml");

  /** Does to the test's JVM what a namenode inside it would do: afterwards the test is the namenode's user. */
  public static void login(Configuration conf, File dir) throws IOException {
    if (!"kerberos".equalsIgnoreCase(conf.get("hadoop.security.authentication"))) return;
    if (Boolean.getBoolean("externalKdc")) complete(conf, dir);
    UserGroupInformation.setConfiguration(conf);
    SecurityUtil.login(conf, "dfs.namenode.keytab.file", "dfs.namenode.kerberos.principal", "localhost");
  }

  /** The tests for an external KDC set only principals and keytabs. Apache's daemons do not start with that either. */
  private static void complete(Configuration conf, File dir) throws IOException {
    conf.set("dfs.block.access.token.enable", "true");
    conf.set("dfs.data.transfer.protection", "authentication");
    conf.set("dfs.http.policy", "HTTPS_ONLY");
    conf.set("dfs.web.authentication.kerberos.principal", System.getProperty("dfs.namenode.kerberos.internal.spnego.principal"));
    conf.set("dfs.https.server.keystore.resource", KeyStoreTestUtil.getServerSSLConfigFileName());
    conf.set("dfs.client.https.keystore.resource", KeyStoreTestUtil.getClientSSLConfigFileName());
    try { KeyStoreTestUtil.setupSSLConfig(dir.getPath(), KeyStoreTestUtil.getClasspathDir(Security.class), conf, false); }
    catch (Exception e) { throw new IOException(e); }
  }

  /** Copies the test's settings for TLS from its class path into a daemon's configuration directory, under their usual names. */
  public static void configure(File confDir, Map<String, String> settings) throws IOException {
    for (Map.Entry<String, String> file : SSL_FILES.entrySet()) {
      String name = settings.remove(file.getKey());
      URL source = name == null ? null : ClassLoader.getSystemResource(name);
      if (source == null) continue;
      try (InputStream in = source.openStream()) { Files.copy(in, confDir.toPath().resolve(file.getValue()), StandardCopyOption.REPLACE_EXISTING); }
    }
  }

  /** MiniKdc names its krb5.conf in a system property. */
  public static void configure(ProcessBuilder daemon, File dir) {
    String krb5 = System.getProperty("java.security.krb5.conf");
    if (krb5 == null) return;
    daemon.environment().putAll(Map.of("KRB5_CONFIG", krb5, "KRB5RCACHEDIR", dir.getPath(), "JAVA_TOOL_OPTIONS", "-Djava.security.krb5.conf=" + krb5));
  }
}

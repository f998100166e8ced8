import java.io.IOException;
import java.net.URI;
import javax.net.ssl.HttpsURLConnection;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.security.ssl.SSLFactory;

/** TrustReference (SSL_CLIENT_FILE URL)...: prints for each pair whether Hadoop's client trusts the server. */
public class TrustReference {
  public static void main(String[] args) throws Exception {
    for (int i = 0; i < args.length; i += 2) {
      var conf = new Configuration();
      conf.set(SSLFactory.SSL_CLIENT_CONF_KEY, args[i]);
      var factory = new SSLFactory(SSLFactory.Mode.CLIENT, conf);
      factory.init();
      var connection = (HttpsURLConnection) factory.configure((HttpsURLConnection) URI.create(args[i + 1]).toURL().openConnection());
      try {
        connection.connect();
        System.out.println("trusted");
      } catch (IOException refusal) {
        System.out.println("refused");
      } finally {
        connection.disconnect();
        factory.destroy();
      }
    }
  }
}

import org.apache.hadoop.security.authentication.util.KerberosUtil;

/** KerberosReference HOST...: prints the principal that Hadoop expects of each host's web server. */
public class KerberosReference {
  public static void main(String[] hosts) throws Exception {
    for (var host : hosts) System.out.println(KerberosUtil.getServicePrincipal("HTTP", host));
  }
}

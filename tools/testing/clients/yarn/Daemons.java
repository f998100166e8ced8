import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.mapred.JobConf;
import org.apache.hadoop.mapreduce.v2.hs.JobHistoryServer;
import org.apache.hadoop.metrics2.lib.DefaultMetricsSystem;
import org.apache.hadoop.service.Service;
import org.apache.hadoop.yarn.conf.YarnConfiguration;
import org.apache.hadoop.yarn.server.nodemanager.NodeManager;
import org.apache.hadoop.yarn.server.resourcemanager.ResourceManager;

/** java Daemons DIRECTORY HOST...: a ResourceManager, a job history server and a NodeManager for each host, in one process. */
public class Daemons {
  public static void main(String[] words) {
    DefaultMetricsSystem.setMiniClusterMode(true);
    start(new ResourceManager(), new YarnConfiguration());
    start(new JobHistoryServer(), new JobConf(new YarnConfiguration()));
    for (int i = 1; i < words.length; i++) {
      String host = words[i];
      Configuration conf = new YarnConfiguration();
      conf.set("yarn.nodemanager.hostname", host);
      for (String port : new String[] {"", "localizer.", "webapp."}) conf.set("yarn.nodemanager." + port + "address", host + ":0");
      for (String kind : new String[] {"local", "log"}) conf.set("yarn.nodemanager." + kind + "-dirs", words[0] + "/" + kind + i);
      start(new NodeManager(), conf);
    }
  }

  static void start(Service service, Configuration conf) {
    service.init(conf);
    service.start();
  }
}

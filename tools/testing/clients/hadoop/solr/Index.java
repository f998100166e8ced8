import java.nio.file.Path;
import org.apache.solr.client.solrj.SolrQuery;
import org.apache.solr.client.solrj.embedded.EmbeddedSolrServer;
import org.apache.solr.common.SolrInputDocument;

/** java Index SOLR_HOME write|count: adds documents, of which the last 50 are not committed, or prints their number. */
public class Index {
  static final int DOCUMENTS = 550;

  public static void main(String[] words) {
    try {
      var solr = new EmbeddedSolrServer(Path.of(words[0]), "core");
      if (words[1].equals("write")) write(solr);
      else System.out.println(count(solr));
    } catch (Exception error) {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    // Like a crash: nothing is closed.
    Runtime.getRuntime().halt(0);
  }

  static void write(EmbeddedSolrServer solr) throws Exception {
    for (int i = 1; i <= DOCUMENTS; i++) {
      solr.add(new SolrInputDocument("id", "d" + i));
      if (i % 100 == 0) solr.commit();
      if (i == 400) solr.optimize();
    }
  }

  /** Solr replays its log in the background. */
  static long count(EmbeddedSolrServer solr) throws Exception {
    long found = 0;
    for (int tries = 0; tries < 240 && found != DOCUMENTS; tries++) {
      Thread.sleep(500);
      found = solr.query(new SolrQuery("*:*")).getResults().getNumFound();
    }
    return found;
  }
}

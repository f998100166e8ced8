// Answers requests with Ranger's own engine. Each line of the input is a case of features/ranger/src/tests/random-cases.ts.
// Each line of the output has a letter for each of its requests: Allowed, Denied or Undecided.
import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.util.*;
import java.util.stream.*;
import org.apache.ranger.authorization.hadoop.config.RangerPluginConfig;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.policyengine.*;
import org.apache.ranger.plugin.service.RangerBasePlugin;
import org.apache.ranger.plugin.util.*;

public class RangerOracle {
  static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  public static void main(String[] arguments) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      JsonNode given = JSON.readTree(line);
      RangerBasePlugin plugin = pluginFor(given);
      StringBuilder answers = new StringBuilder();
      for (JsonNode request : given.get("requests")) {
        RangerAccessResult result = plugin.isAccessAllowed(requestOf(request), null);
        answers.append(!result.getIsAccessDetermined() ? 'U' : result.getIsAllowed() ? 'A' : 'D');
      }
      System.out.println(answers);
      plugin.cleanup();
    }
    System.exit(0);
  }

  /** The definitions of the services are Ranger's own. The case only adds its conditions, and the access types of tags. */
  static RangerBasePlugin pluginFor(JsonNode given) throws Exception {
    ServicePolicies policies = JSON.treeToValue(given.get("policies"), ServicePolicies.class);
    RangerServiceDef paths = definition("hdfs"), tags = definition("tag");
    paths.setPolicyConditions(policies.getServiceDef().getPolicyConditions());
    tags.setPolicyConditions(policies.getServiceDef().getPolicyConditions());
    tags.setAccessTypes(policies.getTagPolicies().getServiceDef().getAccessTypes());
    policies.setServiceDef(paths);
    policies.getTagPolicies().setServiceDef(tags);
    RangerPolicyEngineOptions options = new RangerPolicyEngineOptions();
    options.disablePolicyRefresher = options.disableTagRetriever = options.disableUserStoreRetriever = true;
    RangerPluginConfig config = new RangerPluginConfig("hdfs", policies.getServiceName(), "hdfs", null, null, options);
    config.setBoolean("ranger.plugin.hdfs.is.fallback.supported", true);
    config.setBoolean("ranger.plugin.hdfs.supports.name.transformation", true);
    config.setIsFallbackSupported(true);
    return new RangerBasePlugin(config, policies, JSON.treeToValue(given.get("tags"), ServiceTags.class),
        JSON.treeToValue(given.get("roles"), RangerRoles.class));
  }

  static RangerServiceDef definition(String type) throws IOException {
    return JSON.readValue(RangerOracle.class.getResource("/service-defs/ranger-servicedef-" + type + ".json"), RangerServiceDef.class);
  }

  /** The request that Ranger's plugin for HDFS makes for a check. */
  static RangerAccessRequest requestOf(JsonNode given) {
    String path = given.get("path").asText(), name = path.substring(path.lastIndexOf('/') + 1);
    Set<String> types = new TreeSet<>(), groups = new HashSet<>();
    Map.of("read", 4, "write", 2, "execute", 1).forEach((type, bit) -> {
      if ((given.get("access").asInt() & bit) != 0) types.add(type);
    });
    given.get("groups").forEach(group -> groups.add(group.asText()));
    RangerAccessResourceImpl resource = new RangerAccessResourceImpl(new HashMap<>(Map.of("path", path)), given.get("owner").asText());
    RangerAccessRequestImpl request = new RangerAccessRequestImpl(resource, types.iterator().next(), given.get("user").asText(), groups, null);
    request.setAccessTime(new Date(given.get("timeMs").asLong()));
    request.setClientIPAddress(given.get("address").asText());
    Map<String, Object> context = request.getContext();
    if (given.get("isFile").asBoolean()) {
      RangerAccessRequestUtil.setTokenInContext(context, "FILENAME", name);
      if (name.contains(".")) RangerAccessRequestUtil.setTokenInContext(context, "BASE_FILENAME", name.substring(0, name.lastIndexOf('.')));
    }
    if (types.size() > 1) {
      RangerAccessRequestUtil.setAllRequestedAccessTypeGroups(request, types.stream().map(Collections::singleton).collect(Collectors.toSet()));
      RangerAccessRequestUtil.setAllRequestedAccessTypes(context, types);
      if (types.contains("execute")) RangerAccessRequestUtil.setIgnoreIfNotDeniedAccessTypes(context, Set.of("execute"));
    }
    return request;
  }
}

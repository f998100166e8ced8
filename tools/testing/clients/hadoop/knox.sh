#!/usr/bin/env bash
# Apache Knox authenticates a user and proxies WebHDFS to three namenodes. The leader, which it tries first, is killed and stays down.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/servers_lib.sh"
need java jar keytool mvn curl
use_java_for knox 2.0.0
knox_jars=$(WITHOUT_GROUPS=org.jetbrains.pty4j with_dependencies org.apache.knox:gateway-{server,service-{webhdfs,definitions}}:2.0.0 \
  org.apache.knox:gateway-provider-{ha,security-shiro,identity-assertion-pseudo}:2.0.0 \
  org.apache.knox:gateway-provider-rewrite{,-step-secure-query,-func-hostmap-static,-func-service-registry}:2.0.0)
port=$(free_port)
gateway=http://127.0.0.1:$port/gateway/rfs

# provider ROLE NAME [PARAMETER=VALUE...]: prints a provider of a topology
provider() {
  local each
  echo "<provider><role>$1</role><name>$2</name><enabled>true</enabled>"
  for each in "${@:3}"; do echo "<param><name>${each%%=*}</name><value>${each#*=}</value></param>"; done
  echo '</provider>'
}

start_knox() {
  local package=org.apache.knox.gateway secret=open-sesame java
  mkdir -p conf/{topologies,descriptors,shared-providers} data/security/keystores classes/META-INF/services
  (cd data && jar xf "${knox_jars%/*}/gateway-service-definitions-2.0.0.jar" services/webhdfs)
  echo $package.services.DefaultGatewayServices > classes/META-INF/services/$package.services.GatewayServices
  hadoop_xml gateway.host=127.0.0.1 "gateway.port=$port" ssl.enabled=false 'gateway.dispatch.whitelist=.*' > conf/gateway-site.xml
  {
    echo '<topology><gateway>'
    provider authentication ShiroProvider users.ann=password 'urls./**=authcBasic'
    provider identity-assertion Default
    provider ha HaProvider 'WEBHDFS=maxFailoverAttempts=3;failoverSleep=1000;enabled=true'
    echo '</gateway><service><role>WEBHDFS</role>'
    describe "''.join('<url>http://%s/webhdfs</url>' % n['http'] for n in d['namenodes'])"
    echo '</service></topology>'
  } > conf/topologies/rfs.xml
  java=(java -Xmx300m "${SMALL_JVM[@]}" --add-opens=java.base/sun.security.{x509,util}"=ALL-UNNAMED"
    "-DGATEWAY_HOME=$work" "-Djava.io.tmpdir=$work" -cp "classes:$knox_jars")
  "${java[@]}" $package.util.KnoxCLI create-master --master $secret > setup.log 2>&1 || wrong "KnoxCLI: $(tail setup.log)"
  # On Java 17, Knox cannot create its own certificate.
  keytool -genkeypair -keyalg RSA -alias gateway-identity -dname CN=localhost -storetype JKS -storepass $secret -keypass $secret \
    -keystore data/security/keystores/gateway.jks >> setup.log 2>&1
  start_server knox "${java[@]}" $package.GatewayServer
  wait_for_server knox curl -sf -o /dev/null -u ann:password "$gateway/webhdfs/v1/?op=GETFILESTATUS"
}

# call METHOD PATH_AND_QUERY [CURL_OPTION...]: sends a request through Knox, and follows its redirect
call() { curl -sS --fail-with-body --location -u ann:password -X "$1" "$gateway/webhdfs/v1$2" "${@:3}"; }

# check_operations WHEN: uses a new directory of that name, and leaves the file "renamed" in it
check_operations() {
  local directory=/user/ann/$1 when="$1 the failover"
  same "$(call PUT "$directory?op=MKDIRS")" '{"boolean":true}' "$when: MKDIRS"
  call PUT "$directory/a%20b?op=CREATE&blocksize=1048576" -T content
  call POST "$directory/a%20b?op=APPEND" -T suffix
  same "$(call GET "$directory/a%20b?op=OPEN" | digest)" "$whole" "$when: CREATE, APPEND and OPEN of several blocks"
  same "$(call GET "$directory/a%20b?op=OPEN&offset=$(stat -c %s content)&length=6")" append "$when: OPEN of a range"
  same "$(call PUT "$directory/a%20b?op=RENAME&destination=$directory/renamed")" '{"boolean":true}' "$when: RENAME"
  same "$(call GET "$directory?op=LISTSTATUS" | grep -oP '"(owner|pathSuffix)":"\K[^"]+' | sort | xargs)" "ann renamed" "$when: the file belongs to Knox's user"
  refused "$when: the user's permissions apply" AccessControlException call PUT "/forbidden?op=MKDIRS"
}

UP_OPTIONS="--namenodes 3 --no-flight --no-restart" start_cluster 3
cd "$work"
"$rfs" fs -mkdir -p /user/ann
"$rfs" fs -chown ann /user/ann
random_bytes 3 > content
echo appended > suffix
whole=$(cat content suffix | digest)
start_knox

check_operations before
location=$(call GET '/user/ann/before/renamed?op=OPEN' -o /dev/null -w '%{url_effective}')
same "${location%%\?*}" "$gateway/webhdfs/data/v1/webhdfs/v1/user/ann/before/renamed" "Knox also proxies the redirect to a datanode"
"$rfs" haadmin -transfer "$(describe "d['namenodes'][0]['id']")" > /dev/null
kill -9 "$(describe "d['namenodes'][0]['pid']")"
check_operations after
same "$(call GET '/user/ann/before/renamed?op=OPEN' | digest)" "$whole" "the file from before the failover is unchanged"

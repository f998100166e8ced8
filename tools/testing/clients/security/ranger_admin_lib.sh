# Apache Ranger Admin on loopback, with Kerberos and PostgreSQL. Scripts source this file after kerberized.sh.
need psql unzip curl
RANGER_VERSION=2.9.0
ranger=$work/ranger
ranger_pid=
ranger_port=$(free_port)
RANGER=http://localhost:$ranger_port

# Maven Central has the web application, but not the installer with its SQL. So JPA creates the tables from Ranger's entities.
install_ranger() {
  local directory=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/jars classes=$ranger/webapp/WEB-INF/classes
  local war=$directory/security-admin-web-$RANGER_VERSION.war
  [ -f "$war" ] || maven dependency:copy -Dartifact="org.apache.ranger:security-admin-web:$RANGER_VERSION:war" -DoutputDirectory="$directory"
  mkdir -p "$ranger/logs"
  unzip -q "$war" 'META-INF/*' 'WEB-INF/*' login.jsp -d "$ranger/webapp"
  cp -r "$classes/conf.dist" "$classes/conf"
  sed -i 's/"generateDdl" value="false"/"generateDdl" value="true"/' "$ranger/webapp/META-INF/applicationContext.xml"
  hadoop_xml hadoop.security.authentication=kerberos > "$classes/conf/core-site.xml"
  hadoop_xml ranger.jpa.jdbc.{driver=org.postgresql.Driver,"url=jdbc:postgresql://${ranger_database#*@}",user=rfs} \
    "ranger.jpa.jdbc.password=$(< "$POSTGRES_DIRECTORY/password")" \
    ranger.jpa.jdbc.dialect=org.eclipse.persistence.platform.database.PostgreSQLPlatform \
    "ranger.credential.provider.path=$ranger/none.jceks" ranger.audit.source.type=db ranger.authentication.method=NONE \
    ranger.service.{host=localhost,"http.port=$ranger_port",http.connector.property.address=127.0.0.1,shutdown.port=-1} \
    ranger.spnego.kerberos.{principal=HTTP/localhost@EXAMPLE.TEST,"keytab=$secure/service.keytab"} \
    ranger.admin.cookie.name=RANGERADMINSESSIONID ranger.supportedcomponents=tag,hdfs > "$classes/conf/ranger-admin-site.xml"
}

run_ranger() {
  local web=$ranger/webapp/WEB-INF driver java
  driver=$(from_maven org.postgresql:postgresql:42.7.15); java=$(java_home ranger $RANGER_VERSION)/bin/java
  "$java" -Xmx1g "${SMALL_JVM[@]}" -Dservername=rangeradmin "-Dlogdir=$ranger/logs" "-Dcatalina.base=$ranger" \
    "-Djava.security.krb5.conf=$KRB5_CONFIG" -cp "$web/classes/conf:$web/lib/*:$driver" \
    org.apache.ranger.server.tomcat.EmbeddedServer >> "$ranger/logs/output" 2>&1 < /dev/null &
  ranger_pid=$!
  WAIT_S=300 wait_for ranger_responds
}

ranger_responds() {
  kill -0 "$ranger_pid" || wrong "Ranger Admin has exited: $(tail -n 5 "$ranger/logs/output")"
  is_listening "$ranger_port" && curl -s -o /dev/null "$RANGER/service/plugins/services"
}

stop_ranger() { [ -z "$ranger_pid" ] || { kill -KILL "$ranger_pid"; wait "$ranger_pid" 2> /dev/null || true; ranger_pid=; }; }

# Widens the columns to which JPA has given its default length, and adds the rows that Ranger expects of its installer.
complete_ranger_database() {
  psql -q -v ON_ERROR_STOP=1 "$ranger_database" > /dev/null <<'END'
select format('alter table %I alter %I type text', table_name, column_name) from information_schema.columns
  where table_schema = 'public' and character_maximum_length = 255 \gexec
insert into x_portal_user (id, login_id, password, status, user_src) values (nextval('x_portal_user_seq'), 'bob', 'none', 1, 0);
insert into x_portal_user_role (id, user_id, user_role, status)
  values (nextval('x_portal_user_role_seq'), currval('x_portal_user_seq'), 'ROLE_SYS_ADMIN', 1);
insert into x_user (id, user_name, descr, is_visible, status) values (nextval('x_user_seq'), 'bob', '', 1, 0);
insert into x_group (id, group_name, descr, group_src, group_type, is_visible, status) values (nextval('x_group_seq'), 'public', '', 0, 0, 1, 0);
insert into x_security_zone (id, name, jsondata, version) values (nextval('x_security_zone_seq'), ' ', '', 1);
insert into x_ranger_global_state (id, state_name, app_data, version)
  select nextval('x_ranger_global_state_seq'), unnest(array['RangerRole', 'RangerUserStore', 'RangerSecurityZone']), '{"Version":"1"}', 1;
END
}

# ranger_call METHOD PATH [JSON]: calls the REST API as the administrator, and prints the response
ranger_call() {
  KRB5CCNAME=FILE:$ranger/tickets curl -sS --fail-with-body --negotiate -u : -X "$1" -H 'Accept: application/json' \
    -H 'Content-Type: application/json' ${3:+--data "$3"} -o "$ranger/response" "$RANGER/service/$2" ||
    wrong "$1 $2: $(head -c 1000 "$ranger/response")"
  cat "$ranger/response"
}

# start_ranger: needs the KDC of start_secure. Kerberos's user bob is the administrator.
start_ranger() {
  POSTGRES_DIRECTORY=$(mktemp -d "${TMPDIR:-/tmp}/rfs-postgres-XXXXXX")
  ranger_database=$("$compat/postgres.sh" up "$POSTGRES_DIRECTORY")
  install_ranger
  run_ranger
  stop_ranger
  complete_ranger_database
  run_ranger
  kinit -c "FILE:$ranger/tickets" -kt "$secure/bob.keytab" bob
}

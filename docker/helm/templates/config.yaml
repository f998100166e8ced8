{{- $name := include "rfs.name" . }}
{{- $service := .Values.nameservice }}
{{- $scheme := include "rfs.scheme" . }}
{{- $ids := list }}
{{- range $i := until (int .Values.namenode.replicas) }}{{ $ids = append $ids (printf "nn%d" $i) }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "rfs.labels" (list . "configuration") | nindent 4 }}
data:
  core-site.xml: |
    <configuration>
      {{ include "rfs.property" (list "fs.defaultFS" (printf "hdfs://%s" $service)) }}
      {{- if .Values.secure.enabled }}
      {{ include "rfs.property" (list "hadoop.rpc.protection" "privacy") }}
      {{- end }}
    </configuration>
  hdfs-site.xml: |
    <configuration>
      {{ include "rfs.property" (list "dfs.nameservices" $service) }}
      {{ include "rfs.property" (list (printf "dfs.ha.namenodes.%s" $service) (join "," $ids)) }}
      {{- range $i, $id := $ids }}
      {{- $host := printf "%s-namenode-%d.%s-namenode.%s.svc" $name $i $name $.Release.Namespace }}
      {{ include "rfs.property" (list (printf "dfs.namenode.rpc-address.%s.%s" $service $id) (printf "%s:8020" $host)) }}
      {{ include "rfs.property" (list (printf "dfs.namenode.%s-address.%s.%s" $scheme $service $id) (printf "%s:9870" $host)) }}
      {{- end }}
      {{ include "rfs.property" (list (printf "dfs.client.failover.proxy.provider.%s" $service) "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider") }}
      {{ include "rfs.property" (list "dfs.namenode.rpc-bind-host" "0.0.0.0") }}
      {{ include "rfs.property" (list (printf "dfs.namenode.%s-bind-host" $scheme) "0.0.0.0") }}
      {{ include "rfs.property" (list "dfs.namenode.name.dir" "file:///data/name") }}
      {{ include "rfs.property" (list "dfs.datanode.data.dir" "file:///data/blocks") }}
      {{ include "rfs.property" (list "dfs.namenode.datanode.registration.ip-hostname-check" "false") }}
      {{- /* A restarted pod has a new address, but its old name. So writers wait for it instead of giving it up. */}}
      {{ include "rfs.property" (list "dfs.client.use.datanode.hostname" "true") }}
      {{ include "rfs.property" (list "dfs.datanode.use.datanode.hostname" "true") }}
      {{ include "rfs.property" (list "rfs.cluster.secret-file" "/tmp/cluster-secret") }}
      {{- if .Values.secure.enabled }}
      {{ include "rfs.property" (list "dfs.http.policy" "HTTPS_ONLY") }}
      {{ include "rfs.property" (list "dfs.datanode.https.address" "0.0.0.0:9864") }}
      {{ include "rfs.property" (list "dfs.block.access.token.enable" "true") }}
      {{ include "rfs.property" (list "dfs.encrypt.data.transfer" "true") }}
      {{ include "rfs.property" (list "dfs.encrypt.data.transfer.cipher.suites" "AES/CTR/NoPadding") }}
      {{- end }}
      {{- if .Values.shortCircuit.hostPath }}
      {{- if not .Values.outside.enabled }}
      {{- fail "Clients read directly only from a datanode that has the address of their own machine. Set outside.enabled with shortCircuit.hostPath" }}
      {{- end }}
      {{ include "rfs.property" (list "dfs.client.read.shortcircuit" "true") }}
      {{ include "rfs.property" (list "dfs.domain.socket.path" (printf "%s/dn_socket" .Values.shortCircuit.hostPath)) }}
      {{- end }}
      {{- with .Values.cache.size }}
      {{ include "rfs.property" (list "dfs.datanode.max.locked.memory" .) }}
      {{- end }}
      {{- if .Values.rackLabel }}
      {{ include "rfs.property" (list "net.topology.script.file.name" "/conf/racks.mjs") }}
      {{- end }}
      {{- with .Values.ranger }}
      {{- if and .url (or .policiesConfigMap (not .service)) }}
      {{- fail "ranger.url needs ranger.service, and does not go with ranger.policiesConfigMap" }}
      {{- else if .url }}
      {{ include "rfs.property" (list "dfs.namenode.inode.attributes.provider.class" "org.apache.ranger.authorization.hadoop.RangerHdfsAuthorizer") }}
      {{ include "rfs.property" (list "ranger.plugin.hdfs.policy.rest.url" .url) }}
      {{ include "rfs.property" (list "ranger.plugin.hdfs.service.name" .service) }}
      {{- else if .policiesConfigMap }}
      {{ include "rfs.property" (list "rfs.ranger.policy.file" "/policies/policies.json") }}
      {{- end }}
      {{- if or .url .policiesConfigMap }}
      {{ include "rfs.property" (list "xasecure.add-hadoop-authorization" (toString .fallback)) }}
      {{- end }}
      {{- end }}
      {{ include "rfs.property" (list "rfs.delete.retention" (toString .Values.deleteRetention)) }}
      {{- range $key, $value := .Values.settings }}
      {{ include "rfs.property" (list $key $value) }}
      {{- end }}
    </configuration>
  {{- if .Values.rackLabel }}
  racks.mjs: |
    {{- .Files.Get "racks.mjs" | nindent 4 }}
  {{- end }}
{{- if not .Values.existingSecret }}
{{- $old := lookup "v1" "Secret" .Release.Namespace (include "rfs.secret" .) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "rfs.secret" . }}
  labels: {{- include "rfs.labels" (list . "configuration") | nindent 4 }}
data:
  cluster-secret: {{ if $old }}{{ index $old.data "cluster-secret" }}{{ else }}{{ randAlphaNum 64 | b64enc }}{{ end }}
{{- end }}
{{- if and .Values.secure.enabled (not .Values.secure.existingSecret) }}
{{- $old := lookup "v1" "Secret" .Release.Namespace (include "rfs.tlsSecret" .) }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ include "rfs.tlsSecret" . }}
  labels: {{- include "rfs.labels" (list . "configuration") | nindent 4 }}
data:
  {{- if $old }}
  {{- toYaml $old.data | nindent 2 }}
  {{- else }}
  {{- $hosts := list "localhost" }}
  {{- $addresses := list "127.0.0.1" }}
  {{- range .Values.secure.hosts }}
  {{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $hosts = append $hosts . }}{{ end }}
  {{- end }}
  {{- if and .Values.outside.enabled (eq (len $addresses) 1) }}
  {{- fail "With outside.enabled, HTTPS clients reach datanodes by the IP addresses of their nodes. List these in secure.hosts, or set secure.existingSecret" }}
  {{- end }}
  {{- $roles := list "namenode" "datanode" "s3" }}
  {{- range .Values.furtherNameservices }}{{ $roles = append $roles (printf "namenode-%s" .) }}{{ end }}
  {{- range $role := $roles }}
  {{- $domain := printf "%s-%s.%s.svc" $name $role $.Release.Namespace }}
  {{- $hosts = concat $hosts (list $domain (printf "*.%s" $domain)) }}
  {{- end }}
  {{- $ca := genCA (printf "rfs cluster CA %s" $name) 3650 }}
  {{- $member := genSignedCert $name $addresses $hosts 3650 $ca }}
  ca.crt: {{ $ca.Cert | b64enc }}
  tls.crt: {{ $member.Cert | b64enc }}
  tls.key: {{ $member.Key | b64enc }}
  {{- end }}
{{- end }}

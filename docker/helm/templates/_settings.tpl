{{/*
core-site.xml and hdfs-site.xml, as entries of a ConfigMap. Takes a dict: `root`; `rpc` and `http`, the addresses of the namenodes
joined by commas; and `more`, further settings. The value `settings` overrides all of them.
*/}}
{{- define "rfs.files" -}}
{{- $values := .root.Values }}
{{- $service := $values.nameservice }}
{{- $all := dict
  "fs.defaultFS" (printf "hdfs://%s" $service)
  "dfs.nameservices" $service
  (printf "dfs.client.failover.proxy.provider.%s" $service) "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider"
  "ipc.client.rpc-timeout.ms" "60000"
  "ipc.client.connect.timeout" "5000"
  "hadoop.caller.context.enabled" "true"
  "dfs.client.failover.random.order" "true"
  "dfs.client.block.write.replace-datanode-on-failure.min-replication" "2"
  "dfs.client.write.exclude.nodes.cache.expiry.interval.millis" "30000" }}
{{- $ids := list }}
{{- range $i, $rpc := splitList "," .rpc }}
  {{- $ids = append $ids (printf "nn%d" $i) }}
  {{- $_ := set $all (printf "dfs.namenode.rpc-address.%s.nn%d" $service $i) $rpc }}
  {{- $_ := set $all (printf "dfs.namenode.%s-address.%s.nn%d" (include "rfs.scheme" $.root) $service $i) (index (splitList "," $.http) $i) }}
{{- end }}
{{- $_ := set $all (printf "dfs.ha.namenodes.%s" $service) (join "," $ids) }}
{{- if $values.secure.enabled }}
  {{- $_ := merge $all (dict
    "hadoop.rpc.protection" "privacy"
    "dfs.http.policy" "HTTPS_ONLY"
    "dfs.block.access.token.enable" "true"
    "dfs.encrypt.data.transfer" "true"
    "dfs.encrypt.data.transfer.cipher.suites" "AES/CTR/NoPadding") }}
{{- end }}
{{- with $values.shortCircuit.hostPath }}
  {{- $_ := merge $all (dict "dfs.client.read.shortcircuit" "true" "dfs.domain.socket.path" (printf "%s/dn_socket" .)) }}
{{- end }}
{{- $all = mergeOverwrite $all .more $values.settings }}
{{- range $file := list "core" "hdfs" }}
{{ $file }}-site.xml: |
  <configuration>
  {{- range $key, $value := $all }}
    {{- if eq (regexMatch "^(fs|hadoop|ipc|io|net)\\." $key) (eq $file "core") }}
    <property><name>{{ $key }}</name><value>{{ $value | toString | html }}</value></property>
    {{- end }}
  {{- end }}
  </configuration>
{{- end }}
{{- end }}

{{/* The configuration of the daemons. They use each other's DNS names, because a restarted pod has a new address. */}}
{{- define "rfs.daemonFiles" -}}
{{- $more := dict
  "dfs.namenode.rpc-bind-host" "0.0.0.0"
  (printf "dfs.namenode.%s-bind-host" (include "rfs.scheme" .)) "0.0.0.0"
  "dfs.namenode.name.dir" "file:///data/name"
  "dfs.datanode.data.dir" "file:///data/blocks"
  "dfs.client.use.datanode.hostname" "true"
  "dfs.datanode.use.datanode.hostname" "true"
  "rfs.cluster.secret-file" "/tmp/cluster-secret"
  "rfs.delete.retention" (toString .Values.deleteRetention) }}
{{- if .Values.secure.enabled }}{{ $_ := set $more "dfs.datanode.https.address" "0.0.0.0:9864" }}{{ end }}
{{- if include "rfs.isInsecure" . }}{{ $_ := set $more "rfs.http.allowed-hosts" (include "rfs.hostNames" .) }}{{ end }}
{{- with .Values.cache.size }}{{ $_ := set $more "dfs.datanode.max.locked.memory" . }}{{ end }}
{{- if .Values.rackLabel }}{{ $_ := set $more "net.topology.script.file.name" "/scripts/racks.mjs" }}{{ end }}
{{- with .Values.ranger }}
  {{- if .url }}
    {{- $_ := merge $more (dict
      "dfs.namenode.inode.attributes.provider.class" "org.apache.ranger.authorization.hadoop.RangerHdfsAuthorizer"
      "ranger.plugin.hdfs.policy.rest.url" .url
      "ranger.plugin.hdfs.service.name" .service) }}
  {{- else if .policiesConfigMap }}
    {{- $_ := set $more "rfs.ranger.policy.file" "/policies/policies.json" }}
  {{- end }}
  {{- if or .url .policiesConfigMap }}{{ $_ := set $more "xasecure.add-hadoop-authorization" (toString .fallback) }}{{ end }}
{{- end }}
{{- $rpc := include "rfs.members" (list . "namenode" ":8020") }}
{{- include "rfs.files" (dict "root" . "rpc" $rpc "http" (include "rfs.members" (list . "namenode" ":9870")) "more" $more) }}
{{- end }}

{{- $name := include "rfs.name" . }}
{{- $labels := include "rfs.labels" (list . "configuration") }}
{{- $members := until (int .Values.namenode.replicas) }}
{{- $hosts := list }}
{{- range $members }}{{ $hosts = append $hosts (printf "%s-nn%d.%s.svc" $name . $.Release.Namespace) }}{{ end }}
# For clients in the cluster. A JVM caches the addresses of names, and would connect to pods that are gone. So these clients reach
# each namenode through a Service of its own, and datanodes at the addresses that the namenodes give them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
data:
  {{- $rpc := printf "%s:8020" (join ":8020," $hosts) }}
  {{- $more := dict "dfs.client.use.datanode.hostname" (toString .Values.outside.enabled) }}
  {{- include "rfs.files" (dict "root" . "rpc" $rpc "http" (replace ":8020" ":9870" $rpc) "more" $more) | indent 2 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-daemons
  labels: {{- $labels | nindent 4 }}
  annotations:
    rfs/fixed-values: {{ include "rfs.fixedValues" . | quote }}
data: {{- include "rfs.daemonFiles" . | indent 2 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-scripts
  labels: {{- $labels | nindent 4 }}
data: {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
{{- if .Values.outside.enabled }}
{{- $nodes := .Values.outside.nodes }}
{{- if not $nodes }}
  {{- range (lookup "v1" "Node" "" "").items }}
    {{- range .status.addresses }}{{ if eq .type "InternalIP" }}{{ $nodes = append $nodes .address }}{{ end }}{{ end }}
  {{- end }}
{{- end }}
{{- if $nodes }}
{{- $rpc := list }}
{{- $http := list }}
{{- range $members }}
  {{- $node := index $nodes (mod . (len $nodes)) }}
  {{- if contains ":" $node }}{{ $node = printf "[%s]" $node }}{{ end }}
  {{- $rpc = append $rpc (printf "%s:%d" $node (add 30020 .)) }}
  {{- $http = append $http (printf "%s:%d" $node (add 30870 .)) }}
{{- end }}
---
# For clients outside the cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-outside
  labels: {{- $labels | nindent 4 }}
data:
  {{- $more := dict "dfs.client.use.datanode.hostname" "true" }}
  {{- include "rfs.files" (dict "root" . "rpc" (join "," $rpc) "http" (join "," $http) "more" $more) | indent 2 }}
{{- end }}
{{- end }}

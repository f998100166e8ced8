{{- /* Refuses values that contradict each other, and changes that a rolling update cannot make. */}}
{{- define "rfs.fixedValues" -}}
{{- $v := .Values }}
{{- dict "secure.enabled" $v.secure.enabled "secure.existingSecret" $v.secure.existingSecret "existingSecret" $v.existingSecret
  "nameservice" $v.nameservice "store.existingSecret" $v.store.existingSecret
  "settings.hadoop.security.authentication" (get $v.settings "hadoop.security.authentication")
  "settings.hadoop.rpc.protection" (get $v.settings "hadoop.rpc.protection")
  "settings.dfs.block.access.token.enable" (get $v.settings "dfs.block.access.token.enable")
  "settings.dfs.encrypt.data.transfer" (get $v.settings "dfs.encrypt.data.transfer")
  "settings.dfs.data.transfer.protection" (get $v.settings "dfs.data.transfer.protection")
  "settings.dfs.http.policy" (get $v.settings "dfs.http.policy") | toJson }}
{{- end }}
{{- $name := include "rfs.name" . }}
{{- $namespace := .Release.Namespace }}
{{- if and .Values.shortCircuit.hostPath (not .Values.outside.enabled) }}
  {{- fail "Clients read directly only from a datanode that has the address of their own machine. Set outside.enabled with shortCircuit.hostPath" }}
{{- end }}
{{- with .Values.ranger }}
  {{- if and .url (or .policiesConfigMap (not .service)) }}{{ fail "ranger.url needs ranger.service, and excludes ranger.policiesConfigMap" }}{{ end }}
{{- end }}
{{- with lookup "v1" "ConfigMap" $namespace (printf "%s-daemons" $name) }}
  {{- $old := get .metadata.annotations "rfs/fixed-values" | fromJson }}
  {{- range $key, $value := include "rfs.fixedValues" $ | fromJson }}
    {{- if and (hasKey $old $key) (ne (toString (get $old $key)) (toString $value)) }}
      {{- fail (printf "%s cannot change in a rolling update, because old and new daemons would not work together. Stop all daemons with `helm uninstall -n %s %s --wait`, which keeps the volumes and the Secrets, and run `helm install` with the new values." $key $namespace $.Release.Name) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* The daemons that this upgrade would remove. */}}
{{- $datanodes := list }}
{{- $namenodes := list }}
{{- $removals := list }}
{{- range (lookup "apps/v1" "StatefulSet" $namespace "").items }}
  {{- $set := .metadata.name }}
  {{- $labels := .metadata.labels | default dict }}
  {{- $role := get $labels "app.kubernetes.io/component" }}
  {{- $have := int .spec.replicas }}
  {{- if or (ne (get $labels "app.kubernetes.io/name") "rfs") (ne (get $labels "app.kubernetes.io/instance") $.Release.Name) }}
  {{- else if eq $role "datanode" }}
    {{- range $i := untilStep (int $.Values.datanode.replicas) $have 1 }}
      {{- $host := printf "%s-%d.%s.%s.svc" $set $i $set $namespace }}
      {{- if $.Values.outside.enabled }}{{ $host = dig "status" "hostIP" $host (lookup "v1" "Pod" $namespace (printf "%s-%d" $set $i)) }}{{ end }}
      {{- $datanodes = append $datanodes $host }}
    {{- end }}
  {{- else }}
    {{- $further := trimPrefix "namenode" $role | trimPrefix "-" }}
    {{- $stays := or (not $further) (has $further $.Values.furtherNameservices) }}
    {{- $have = int (get $labels "rfs/members") }}
    {{- $want := ternary (int $.Values.namenode.replicas) 0 $stays }}
    {{- if not $stays }}{{ $removals = append $removals (printf "rfs federation remove %s" $further) }}{{ end }}
    {{- range $i := untilStep $want $have 1 }}
      {{- $namenodes = append $namenodes (printf "%s-%d.%s.%s.svc" $set $i $set $namespace) }}
      {{- if $stays }}{{ $removals = append $removals (printf "rfs haadmin %s-remove nn%d" (ternary "" (printf "-fs hdfs://%s-0.%s.%s.svc:8020 " $set $set $namespace) (not $further)) $i) }}{{ end }}
    {{- end }}
    {{- range $i := untilStep $have $want 1 }}
      {{- if lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-%d" $set $i) }}
        {{- fail (printf "nn%d has left its Raft group, and can join again only with an empty volume. Delete the old one: kubectl delete -n %s pvc data-%s-%d" $i $namespace $set $i) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if or $datanodes $namenodes }}
{{- $check := "rfs ok-to-stop --permanently" }}
{{- with $datanodes }}
  {{- $check = printf "%s --datanode %s" $check (join " " .) }}
  {{- $removals = prepend $removals (printf "rfs dfsadmin -decommission %s" (join " " .)) }}
{{- end }}
{{- with $namenodes }}{{ $check = printf "%s --namenode %s" $check (join " " .) }}{{ end }}
{{- $remedy := printf "kubectl exec -n %s %s-namenode-0 -- sh -c '%s'" $namespace $name (join " && " $removals) }}
# Fails the upgrade before it changes anything. Exit code 2 of the check means that the daemons are already unknown to the cluster.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-check-scale-down
  labels: {{- include "rfs.labels" (list . "check") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- $script := printf "%s; case $? in 0|2) exit 0;; esac; echo \"Nothing was changed. Run this, and then upgrade again:\"; echo \"  %s\"; exit 1" $check $remedy }}
  {{- include "rfs.commandPod" (list . "check" $script) | nindent 2 }}
{{- end }}

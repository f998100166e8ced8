{{/* A helper that needs a role takes a list of the root context and the role. The role namenode-NAME has the values of namenode. */}}

{{- define "rfs.name" -}}{{ .Release.Name | trunc 40 | trimSuffix "-" }}{{- end }}

{{- define "rfs.secret" -}}{{ .Values.existingSecret | default (printf "%s-cluster-secret" (include "rfs.name" .)) }}{{- end }}

{{- define "rfs.tlsSecret" -}}{{ .Values.secure.existingSecret | default (printf "%s-tls" (include "rfs.name" .)) }}{{- end }}

{{- define "rfs.scheme" -}}{{ ternary "https" "http" .Values.secure.enabled }}{{- end }}

{{/* How the daemons authenticate their clients: simple, token or kerberos. */}}
{{- define "rfs.authentication" -}}
{{- $configured := get .Values.settings "hadoop.security.authentication" | default "simple" | lower }}
{{- ternary "token" $configured (and .Values.secure.enabled (eq $configured "simple")) }}
{{- end }}

{{/* "true" if the daemons trust the user name that a client sends, and otherwise empty. */}}
{{- define "rfs.isInsecure" -}}
{{- if eq (include "rfs.authentication" .) "simple" }}true{{ end }}
{{- end }}

{{/* The names under which clients reach the HTTP ports, joined by commas. Daemons add the DNS domain of the cluster. */}}
{{- define "rfs.hostNames" -}}
{{- $namespace := .Release.Namespace }}
{{- $hosts := concat (list (printf "*.%s.svc" $namespace) .Values.ingress.consoleHost) .Values.outside.nodes }}
{{- $services := list "console" "namenode" "datanode" "s3" }}
{{- range until 5 }}{{ $services = append $services (printf "nn%d" .) }}{{ end }}
{{- range $services }}
  {{- $service := printf "%s-%s" (include "rfs.name" $) . }}
  {{- $hosts = append $hosts (printf "%s.%s" $service $namespace) }}
{{- end }}
{{- compact $hosts | join "," }}
{{- end }}

{{- define "rfs.labels" -}}
app.kubernetes.io/name: rfs
app.kubernetes.io/instance: {{ (index . 0).Release.Name }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end }}

{{/* The values of a role, with those of `pods` as defaults, as JSON. */}}
{{- define "rfs.values" -}}
{{- $all := (index . 0).Values }}
{{- mergeOverwrite (deepCopy $all.pods) (index $all (index . 1 | splitList "-" | first) | default dict) | toJson }}
{{- end }}

{{/* The DNS names of the pods of a group of namenodes, each with a suffix, joined by commas. */}}
{{- define "rfs.members" -}}
{{- $root := index . 0 }}
{{- $group := printf "%s-%s" (include "rfs.name" $root) (index . 1) }}
{{- range $i := until (int $root.Values.namenode.replicas) }}{{ if $i }},{{ end }}{{ $group }}-{{ $i }}.{{ $group }}.{{ $root.Release.Namespace }}.svc{{ index $ 2 }}{{ end }}
{{- end }}

{{/* The metadata of a pod. A changed configuration restarts it. */}}
{{- define "rfs.podMetadata" -}}
labels: {{- include "rfs.labels" . | nindent 2 }}
annotations:
  rfs/configuration: {{ include "rfs.daemonFiles" (index . 0) | sha256sum }}
  {{- with (include "rfs.values" . | fromJson).annotations }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* What the specifications of all pods have in common. */}}
{{- define "rfs.pod" -}}
{{- $values := include "rfs.values" . | fromJson }}
securityContext: {{ toJson $values.podSecurityContext }}
imagePullSecrets: {{ toJson (index . 0).Values.image.pullSecrets }}
nodeSelector: {{ toJson $values.nodeSelector }}
tolerations: {{ toJson $values.tolerations }}
affinity: {{ toJson $values.affinity }}
topologySpreadConstraints:
  {{- $selector := dict "labelSelector" (dict "matchLabels" (include "rfs.labels" . | fromYaml)) }}
  {{- range $values.topologySpreadConstraints }}
  - {{ merge . $selector | toJson }}
  {{- end }}
{{- end }}

{{/* What all containers have in common. */}}
{{- define "rfs.container" -}}
{{- $root := index . 0 }}
{{- $values := include "rfs.values" . | fromJson }}
image: {{ $root.Values.image.repository }}:{{ $root.Values.image.tag | default $root.Chart.AppVersion }}
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
resources: {{ toJson $values.resources }}
securityContext: {{ toJson $values.securityContext }}
{{- end }}

{{- define "rfs.env" -}}
- { name: HADOOP_CONF_DIR, value: /conf }
{{- if (index . 0).Values.secure.enabled }}
- { name: RFS_AUTHENTICATION, value: {{ include "rfs.authentication" (index . 0) }} }
- { name: RFS_TLS_DIRECTORY, value: /tls }
{{- end }}
{{- range (include "rfs.values" . | fromJson).extraEnv }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{- define "rfs.mounts" -}}
- { name: conf, mountPath: /conf, readOnly: true }
- { name: scripts, mountPath: /scripts, readOnly: true }
- { name: tmp, mountPath: /tmp }
{{- if (index . 0).Values.secure.enabled }}
- { name: tls, mountPath: /tls, readOnly: true }
{{- end }}
{{- range (include "rfs.values" . | fromJson).extraVolumeMounts }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{- define "rfs.volumes" -}}
{{- $root := index . 0 }}
- { name: conf, configMap: { name: {{ include "rfs.name" $root }}-daemons } }
- { name: scripts, configMap: { name: {{ include "rfs.name" $root }}-scripts, defaultMode: 0555 } }
- { name: tmp, emptyDir: {} }
{{- if $root.Values.secure.enabled }}
- { name: tls, secret: { secretName: {{ include "rfs.tlsSecret" $root }}, defaultMode: 0440 } }
{{- end }}
{{- range (include "rfs.values" . | fromJson).extraVolumes }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{/* A pod is ready when it serves clients. In a secure cluster /metrics needs a login, so the other probes only connect. */}}
{{- define "rfs.probes" -}}
{{- $alive := ternary "httpGet: { path: /metrics, port: http }" "tcpSocket: { port: http }" (eq (include "rfs.authentication" .) "simple") }}
readinessProbe: { httpGet: { path: /health, port: http, scheme: {{ include "rfs.scheme" . | upper }} }, periodSeconds: 5, timeoutSeconds: 5 }
livenessProbe: { {{ $alive }}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 12, terminationGracePeriodSeconds: 30 }
# A namenode may have to replay a long journal, and a datanode to scan its volume.
startupProbe: { {{ $alive }}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 900, terminationGracePeriodSeconds: 30 }
{{- end }}

{{/* The hook that delays the stop of a namenode or datanode until it is safe, and the variables of the scripts. */}}
{{- define "rfs.preStop" -}}
lifecycle: { preStop: { exec: { command: [node, /scripts/pre-stop.mjs, {{ include "rfs.name" (index . 0) }}-{{ index . 1 }}, {{ index . 1 }}] } } }
{{- end }}

{{- define "rfs.scriptEnv" -}}
{{- $root := index . 0 }}
- { name: NAMESPACE, value: {{ $root.Release.Namespace | quote }} }
- { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
- { name: HOST_IP, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }
{{- if and $root.Values.outside.enabled (eq (index . 1) "datanode") }}
- { name: DAEMON_HOST, value: $(HOST_IP) }
{{- else }}
- { name: DAEMON_HOST, value: $(POD).{{ include "rfs.name" $root }}-{{ index . 1 }}.{{ $root.Release.Namespace }}.svc }
{{- end }}
- { name: NODE_EXTRA_CA_CERTS, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt }
{{- end }}

{{/* The headless Service and the disruption budget of a StatefulSet. The third item is the list of ports. */}}
{{- define "rfs.serviceAndBudget" -}}
{{- $name := printf "%s-%s" (include "rfs.name" (index . 0)) (index . 1) }}
{{- $labels := include "rfs.labels" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  # Daemons find each other before they are ready, and while they wait to stop.
  publishNotReadyAddresses: true
  selector: {{- $labels | nindent 4 }}
  ports: {{ index . 2 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
{{- end }}

{{- define "rfs.claim" -}}
- metadata: { name: {{ .name | default "data" }} }
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .className }}
    storageClassName: {{ . }}
    {{- end }}
    resources: { requests: { storage: {{ .size }} } }
{{- end }}

{{/* A pod that runs one shell command as a client of the cluster, which is the third item. */}}
{{- define "rfs.commandPod" -}}
{{- include "rfs.pod" . }}
restartPolicy: Never
automountServiceAccountToken: false
containers:
  - name: rfs
    {{- include "rfs.container" . | nindent 4 }}
    command: [sh, -c, {{ index . 2 | toJson }}]
    env: {{- include "rfs.env" . | nindent 6 }}
    volumeMounts: {{- include "rfs.mounts" . | nindent 6 }}
volumes: {{- include "rfs.volumes" . | nindent 2 }}
{{- end }}

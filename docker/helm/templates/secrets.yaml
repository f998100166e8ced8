{{- /* Like the volumes, both Secrets outlive `helm uninstall`: tokens and S3 keys depend on one, and clients trust the CA of the other. */}}
{{- $name := include "rfs.name" . }}
{{- if not .Values.existingSecret }}
{{- $old := lookup "v1" "Secret" .Release.Namespace (include "rfs.secret" .) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "rfs.secret" . }}
  labels: {{- include "rfs.labels" (list . "configuration") | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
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
  annotations: { helm.sh/resource-policy: keep }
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
  {{- range until 5 }}{{ $hosts = append $hosts (printf "%s-nn%d.%s.svc" $name . $.Release.Namespace) }}{{ end }}
  {{- $roles := list "namenode" "datanode" "s3" "console" }}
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

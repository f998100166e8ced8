{{- if .Values.serviceMonitor.enabled }}
{{- if and .Values.secure.enabled (ne (get .Values.settings "rfs.http.metrics.anonymous") "true") }}
  {{- fail "In a secure cluster, Prometheus needs the setting rfs.http.metrics.anonymous: \"true\"" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "rfs.name" . }}
  labels:
    {{- include "rfs.labels" (list . "monitoring") | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: rfs, app.kubernetes.io/instance: {{ .Release.Name }} }
  endpoints:
    - port: http
      interval: {{ .Values.serviceMonitor.interval }}
      scheme: {{ include "rfs.scheme" . }}
      {{- if .Values.secure.enabled }}
      tlsConfig: { serverName: localhost, ca: { secret: { name: {{ include "rfs.tlsSecret" . }}, key: ca.crt } } }
      {{- end }}
    - port: metrics
      interval: {{ .Values.serviceMonitor.interval }}
{{- end }}

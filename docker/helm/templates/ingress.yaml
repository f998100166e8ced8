{{- $name := include "rfs.name" . }}
{{- with .Values.ingress }}
{{- if or .consoleHost .s3Host }}
{{- if and .s3Host (not $.Values.s3.replicas) }}{{ fail "ingress.s3Host needs s3.replicas" }}{{ end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  labels: {{- include "rfs.labels" (list $ "client-access") | nindent 4 }}
  annotations: {{ toJson .annotations }}
spec:
  {{- with .className }}
  ingressClassName: {{ . }}
  {{- end }}
  tls: {{ toJson .tls }}
  rules:
    {{- range list (list .consoleHost "console" "web") (list .s3Host "s3" "s3") }}
    {{- if first . }}
    - host: {{ first . | quote }}
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: {{ $name }}-{{ index . 1 }}, port: { name: {{ last . }} } } } }
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}

{{- if .Values.s3.replicas }}
{{- $name := include "rfs.name" . }}
{{- $role := list . "s3" }}
{{- $labels := include "rfs.labels" $role }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-s3
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    - { name: s3, port: 9878 }
    - { name: http, port: 19878 }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-s3
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: {{ .Values.s3.replicas }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata: {{- include "rfs.podMetadata" $role | nindent 6 }}
    spec:
      {{- include "rfs.pod" $role | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: s3
          {{- include "rfs.container" $role | nindent 10 }}
          args: [s3{{ with .Values.s3.workers }}, --workers, {{ quote . }}{{ end }}]
          env: {{- include "rfs.env" $role | nindent 12 }}
          ports:
            - { name: s3, containerPort: 9878 }
            - { name: http, containerPort: 19878 }
          {{- include "rfs.probes" . | nindent 10 }}
          volumeMounts: {{- include "rfs.mounts" $role | nindent 12 }}
      volumes: {{- include "rfs.volumes" $role | nindent 8 }}
{{- end }}

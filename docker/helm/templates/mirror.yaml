{{- if .Values.mirror.source }}
{{- $name := include "rfs.name" . }}
{{- $role := list . "mirror" }}
{{- $labels := include "rfs.labels" $role }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-mirror
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    - { name: metrics, port: 9890 }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-mirror
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: 1
  # A second mirror would only wait for the lock of the first.
  strategy: { type: Recreate }
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata: {{- include "rfs.podMetadata" $role | nindent 6 }}
    spec:
      {{- include "rfs.pod" $role | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: mirror
          {{- include "rfs.container" $role | nindent 10 }}
          args: {{ concat (list "mirror") .Values.mirror.options (list "--metrics" "0.0.0.0:9890" .Values.mirror.source (required "mirror.source needs mirror.target" .Values.mirror.target)) | toJson }}
          env: {{- include "rfs.env" $role | nindent 12 }}
          ports:
            - { name: metrics, containerPort: 9890 }
          volumeMounts: {{- include "rfs.mounts" $role | nindent 12 }}
      volumes: {{- include "rfs.volumes" $role | nindent 8 }}
{{- end }}

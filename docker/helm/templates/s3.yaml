{{- if .Values.s3.replicas }}
{{- $name := include "rfs.name" . }}
{{- $labels := include "rfs.labels" (list . "s3") }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-s3
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    - { name: s3, port: 9878 }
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
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations:
        # A changed configuration restarts the daemons.
        rfs/configuration: {{ list .Values.settings .Values.secure .Values.nameservice .Values.namenode.replicas | toJson | sha256sum }}
    spec:
      {{- include "rfs.pod" (list . "s3") | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: s3
          image: {{ include "rfs.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [s3{{ with .Values.s3.workers }}, --workers, {{ quote . }}{{ end }}]
          env:
            - { name: HADOOP_CONF_DIR, value: /conf }
            {{- if .Values.secure.enabled }}
            - { name: RFS_AUTHENTICATION, value: token }
            - { name: RFS_TLS_DIRECTORY, value: /tls }
            {{- end }}
          ports:
            - { name: s3, containerPort: 9878 }
            - { name: http, containerPort: 19878 }
          readinessProbe: { httpGet: { path: /health, port: http, scheme: {{ include "rfs.scheme" . | upper }} }, periodSeconds: 5, timeoutSeconds: 3 }
          livenessProbe: { {{ include "rfs.alive" . }}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 12 }
          resources: {{- toYaml .Values.s3.resources | nindent 12 }}
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: conf, mountPath: /conf, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.secure.enabled }}
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
      volumes:
        - { name: conf, configMap: { name: {{ $name }}, defaultMode: 0555 } }
        - { name: tmp, emptyDir: {} }
        {{- if .Values.secure.enabled }}
        - { name: tls, secret: { secretName: {{ include "rfs.tlsSecret" . }}, defaultMode: 0440 } }
        {{- end }}
{{- end }}

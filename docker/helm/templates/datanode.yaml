{{- $name := include "rfs.name" . }}
{{- $labels := include "rfs.labels" (list . "datanode") }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-datanode
  labels: {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- $labels | nindent 4 }}
  ports:
    - { name: data, port: 9866 }
    - { name: http, port: 9864 }
    - { name: ipc, port: 9867 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-datanode
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-datanode
  labels: {{- $labels | nindent 4 }}
spec:
  serviceName: {{ $name }}-datanode
  replicas: {{ .Values.datanode.replicas }}
  podManagementPolicy: Parallel
  # Time to report its blocks before the next one is restarted.
  minReadySeconds: 15
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations:
        # A changed configuration restarts the daemons.
        rfs/configuration: {{ list .Values.settings .Values.secure .Values.nameservice .Values.namenode.replicas | toJson | sha256sum }}
    spec:
      {{- include "rfs.pod" (list . "datanode") | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: datanode
          image: {{ include "rfs.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # The name under which clients reach the data port.
          args: [datanode, --hostname, $(NAME)]
          env:
            - { name: HADOOP_CONF_DIR, value: /conf }
            {{- if .Values.secure.enabled }}
            - { name: RFS_AUTHENTICATION, value: token }
            - { name: RFS_TLS_DIRECTORY, value: /tls }
            {{- end }}
            {{- if .Values.outside.enabled }}
            - { name: NAME, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }
            {{- else }}
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: NAME, value: $(POD).{{ $name }}-datanode.{{ .Release.Namespace }}.svc }
            {{- end }}
          ports:
            - { name: data, containerPort: 9866{{ if .Values.outside.enabled }}, hostPort: 9866{{ end }} }
            - { name: http, containerPort: 9864{{ if .Values.outside.enabled }}, hostPort: 9864{{ end }} }
            - { name: ipc, containerPort: 9867 }
          readinessProbe: { httpGet: { path: /health, port: http, scheme: {{ include "rfs.scheme" . | upper }} }, periodSeconds: 5 }
          livenessProbe: { {{ include "rfs.alive" . }}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 12 }
          startupProbe: { {{ include "rfs.alive" . }}, periodSeconds: 5, failureThreshold: 360 }
          resources: {{- toYaml .Values.datanode.resources | nindent 12 }}
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: conf, mountPath: /conf, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- with .Values.shortCircuit.hostPath }}
            - { name: socket, mountPath: {{ quote . }} }
            {{- end }}
            {{- if .Values.secure.enabled }}
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
      volumes:
        - { name: conf, configMap: { name: {{ $name }}, defaultMode: 0555 } }
        - { name: tmp, emptyDir: {} }
        {{- with .Values.shortCircuit.hostPath }}
        - { name: socket, hostPath: { path: {{ quote . }}, type: Directory } }
        {{- end }}
        {{- if .Values.secure.enabled }}
        - { name: tls, secret: { secretName: {{ include "rfs.tlsSecret" . }}, defaultMode: 0440 } }
        {{- end }}
  volumeClaimTemplates: {{- include "rfs.claim" .Values.datanode.storage | nindent 4 }}

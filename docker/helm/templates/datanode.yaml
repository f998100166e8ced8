{{- $name := include "rfs.name" . }}
{{- $role := list . "datanode" }}
{{- include "rfs.serviceAndBudget" (append $role "[{ name: data, port: 9866 }, { name: http, port: 9864 }, { name: ipc, port: 9867 }]") }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-datanode
  labels: {{- include "rfs.labels" $role | nindent 4 }}
spec:
  serviceName: {{ $name }}-datanode
  replicas: {{ .Values.datanode.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "rfs.labels" $role | nindent 6 }}
  template:
    metadata: {{- include "rfs.podMetadata" $role | nindent 6 }}
    spec:
      {{- include "rfs.pod" $role | nindent 6 }}
      serviceAccountName: {{ $name }}-datanode
      terminationGracePeriodSeconds: {{ int .Values.maxStopWaitSeconds }}
      containers:
        - name: datanode
          {{- include "rfs.container" $role | nindent 10 }}
          args: [datanode, --hostname, $(DAEMON_HOST)]
          env:
            {{- include "rfs.scriptEnv" $role | nindent 12 }}
            {{- include "rfs.env" $role | nindent 12 }}
          ports:
            - { name: data, containerPort: 9866{{ if .Values.outside.enabled }}, hostPort: 9866{{ end }} }
            - { name: http, containerPort: 9864{{ if .Values.outside.enabled }}, hostPort: 9864{{ end }} }
            - { name: ipc, containerPort: 9867 }
          {{- include "rfs.probes" . | nindent 10 }}
          {{- include "rfs.preStop" $role | nindent 10 }}
          volumeMounts:
            {{- include "rfs.mounts" $role | nindent 12 }}
            - { name: data, mountPath: /data }
            {{- with .Values.shortCircuit.hostPath }}
            - { name: socket, mountPath: {{ quote . }} }
            {{- end }}
      volumes:
        {{- include "rfs.volumes" $role | nindent 8 }}
        {{- with .Values.shortCircuit.hostPath }}
        - { name: socket, hostPath: { path: {{ quote . }}, type: Directory } }
        {{- end }}
  volumeClaimTemplates: {{- include "rfs.claim" .Values.datanode.storage | nindent 4 }}

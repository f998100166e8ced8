{{- $name := include "rfs.name" . }}
{{- range $further := prepend .Values.furtherNameservices "" }}
{{- $component := printf "namenode-%s" $further | trimSuffix "-" }}
{{- $role := list $ $component }}
{{- $hasBackups := and $.Values.backups.enabled (not $further) }}
{{- if eq $further $.Values.nameservice }}
  {{- fail (printf "%s is the name of the root group. Choose another one in furtherNameservices" $further) }}
{{- else if gt (add (len $name) (len $component)) 51 }}
  {{- fail (printf "The name of a StatefulSet has at most 52 characters, and %s-%s is longer. Shorten the release or the nameservice" $name $component) }}
{{- end }}
{{- with $ }}
---
{{ include "rfs.serviceAndBudget" (append $role "[{ name: rpc, port: 8020 }, { name: members, port: 8021 }, { name: http, port: 9870 }]") }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-{{ $component }}
  labels:
    {{- include "rfs.labels" $role | nindent 4 }}
    # The size of the Raft group, also while the StatefulSet is scaled to 0.
    rfs/members: {{ quote .Values.namenode.replicas }}
spec:
  serviceName: {{ $name }}-{{ $component }}
  replicas: {{ .Values.namenode.replicas }}
  # All start together, because changes need a majority. Updates still restart one after another.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "rfs.labels" $role | nindent 6 }}
  template:
    metadata: {{- include "rfs.podMetadata" $role | nindent 6 }}
    spec:
      {{- include "rfs.pod" $role | nindent 6 }}
      serviceAccountName: {{ $name }}-namenode
      terminationGracePeriodSeconds: {{ int .Values.maxStopWaitSeconds }}
      containers:
        - name: namenode
          {{- include "rfs.container" $role | nindent 10 }}
          command: [/scripts/namenode.sh, namenode]
          env:
            {{- include "rfs.scriptEnv" $role | nindent 12 }}
            - { name: RACK_LABEL, value: {{ quote .Values.rackLabel }} }
            {{- if $further }}
            - { name: NAMESERVICE, value: {{ quote $further }} }
            - { name: SCHEME, value: {{ include "rfs.scheme" . }} }
            - { name: PEERS, value: {{ include "rfs.members" (append $role ":8020") | quote }} }
            - { name: ROOT_GROUP, value: {{ include "rfs.members" (list . "namenode" ":8020") | quote }} }
            {{- end }}
            {{- with .Values.ranger.existingSecret }}
            - { name: RFS_RANGER_USER, valueFrom: { secretKeyRef: { name: {{ . }}, key: username } } }
            - { name: RFS_RANGER_PASSWORD, valueFrom: { secretKeyRef: { name: {{ . }}, key: password } } }
            {{- end }}
            {{- with .Values.store.existingSecret }}
            - { name: RFS_STORE, valueFrom: { secretKeyRef: { name: {{ . }}, key: url } } }
            {{- end }}
            {{- include "rfs.env" $role | nindent 12 }}
          ports:
            - { name: rpc, containerPort: 8020 }
            - { name: members, containerPort: 8021 }
            - { name: http, containerPort: 9870 }
          {{- include "rfs.probes" . | nindent 10 }}
          {{- include "rfs.preStop" $role | nindent 10 }}
          volumeMounts:
            {{- include "rfs.mounts" $role | nindent 12 }}
            - { name: data, mountPath: /data }
            - { name: secret, mountPath: /secret, readOnly: true }
            {{- if $hasBackups }}
            - { name: backups, mountPath: /backups }
            {{- end }}
            {{- if .Values.ranger.policiesConfigMap }}
            - { name: policies, mountPath: /policies, readOnly: true }
            {{- end }}
            {{- if .Values.store.existingSecret }}
            - { name: store, mountPath: /store, readOnly: true }
            {{- end }}
      volumes:
        {{- include "rfs.volumes" $role | nindent 8 }}
        - { name: secret, secret: { secretName: {{ include "rfs.secret" . }}, defaultMode: 0440 } }
        {{- with .Values.ranger.policiesConfigMap }}
        - { name: policies, configMap: { name: {{ . }} } }
        {{- end }}
        {{- with .Values.store.existingSecret }}
        - { name: store, secret: { secretName: {{ . }}, defaultMode: 0440 } }
        {{- end }}
  volumeClaimTemplates: {{- include "rfs.claim" .Values.namenode.storage | nindent 4 }}
    {{- if $hasBackups }}
    {{- include "rfs.claim" (merge (dict "name" "backups") .Values.backups.storage) | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
{{- range $i := until (int .Values.namenode.replicas) }}
---
# The address of one namenode for clients. Unlike that of its pod, it never changes.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nn{{ $i }}
  labels: {{- include "rfs.labels" (list $ "client-access") | nindent 4 }}
spec:
  type: {{ ternary "NodePort" "ClusterIP" $.Values.outside.enabled }}
  # A namenode that cannot serve redirects its clients by itself, and one that waits to stop still serves.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $name }}-namenode-{{ $i }}
  ports:
    - { name: rpc, port: 8020{{ if $.Values.outside.enabled }}, nodePort: {{ add 30020 $i }}{{ end }} }
    - { name: web, port: 9870{{ if $.Values.outside.enabled }}, nodePort: {{ add 30870 $i }}{{ end }} }
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-console
  labels: {{- include "rfs.labels" (list . "client-access") | nindent 4 }}
spec:
  selector: {{- include "rfs.labels" (list . "namenode") | nindent 4 }}
  ports:
    - { name: web, port: 9870 }

{{- $name := include "rfs.name" . }}
{{- $labels := include "rfs.labels" (list . "namenode") }}
{{- range $further := prepend .Values.furtherNameservices "" }}
{{- $role := printf "namenode-%s" $further | trimSuffix "-" }}
{{- $labels := include "rfs.labels" (list $ $role) }}
{{- $hasBackups := and $.Values.backups.enabled (not $further) }}
{{- if eq $further $.Values.nameservice }}
  {{- fail (printf "%s is the name of the root group. Choose another one in furtherNameservices" $further) }}
{{- else if gt (add (len $name) (len $role)) 51 }}
  {{- fail (printf "The name of a StatefulSet has at most 52 characters, and %s-%s is longer. Shorten the release or the nameservice" $name $role) }}
{{- end }}
{{- with $ }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $role }}
  labels: {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  # The members of the group find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{- $labels | nindent 4 }}
  ports:
    - { name: rpc, port: 8020 }
    - { name: members, port: 8021 }
    - { name: http, port: 9870 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-{{ $role }}
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-{{ $role }}
  labels: {{- $labels | nindent 4 }}
spec:
  serviceName: {{ $name }}-{{ $role }}
  replicas: {{ .Values.namenode.replicas }}
  # All start together, because changes need a majority. Updates still restart one after another.
  podManagementPolicy: Parallel
  # Time to catch up before the next one is restarted.
  minReadySeconds: 15
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations:
        # A changed configuration restarts the daemons.
        rfs/configuration: {{ list .Values.settings .Values.ranger .Values.deleteRetention .Values.secure .Values.nameservice .Values.namenode.replicas .Values.rackLabel | toJson | sha256sum }}
    spec:
      {{- include "rfs.pod" (list . $role) | nindent 6 }}
      {{- if .Values.rackLabel }}
      serviceAccountName: {{ $name }}-namenode
      {{- else }}
      automountServiceAccountToken: false
      {{- end }}
      containers:
        - name: namenode
          image: {{ include "rfs.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # nn0 makes the file system, unless the others know of one. The secret must belong to the daemon's user.
          command: [sh, -c]
          args:
            - |
              set -eu
              install -m 600 /secret/cluster-secret /tmp/cluster-secret
              number=${HOSTNAME##*-}
              [ "$number" != 0 ] || set -- --bootstrap -D rfs.namenode.format.needs-all-members=true
              {{- if $further }}
              host=$HOSTNAME.{{ $name }}-{{ $role }}.{{ .Release.Namespace }}.svc
              set -- "$@" -D dfs.nameservice.id={{ $further }} -D "dfs.namenode.rpc-address=$host:8020" \
                -D "dfs.namenode.{{ include "rfs.scheme" . }}-address=$host:9870" \
                -D rfs.raft.peers={{ include "rfs.addresses" (list . $role) }} \
                -D rfs.federation.root={{ include "rfs.addresses" (list . "namenode") }}
              [ "$number" != 0 ] || until rfs federation add "$host:8020"; do sleep 5; done &
              {{- end }}
              {{- if $hasBackups }}
              set -- "$@" -D rfs.backup.dir=/backups
              {{- end }}
              exec rfs namenode --id "nn$number" "$@"
          env:
            - { name: HADOOP_CONF_DIR, value: /conf }
            {{- with .Values.ranger.existingSecret }}
            - { name: RFS_RANGER_USER, valueFrom: { secretKeyRef: { name: {{ . }}, key: username } } }
            - { name: RFS_RANGER_PASSWORD, valueFrom: { secretKeyRef: { name: {{ . }}, key: password } } }
            {{- end }}
            {{- with .Values.store.existingSecret }}
            - { name: RFS_STORE, valueFrom: { secretKeyRef: { name: {{ . }}, key: url } } }
            {{- end }}
            {{- if .Values.secure.enabled }}
            - { name: RFS_AUTHENTICATION, value: token }
            - { name: RFS_TLS_DIRECTORY, value: /tls }
            {{- end }}
            {{- if .Values.rackLabel }}
            - { name: RACK_LABEL, value: {{ .Values.rackLabel | quote }} }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: NODE_EXTRA_CA_CERTS, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt }
            {{- end }}
          ports:
            - { name: rpc, containerPort: 8020 }
            - { name: members, containerPort: 8021 }
            - { name: http, containerPort: 9870 }
          # A namenode that still waits for reports of datanodes could not accept changes if it became the leader. So the next
          # one is not restarted before.
          readinessProbe:
            exec:
              command:
                {{- if .Values.secure.enabled }}
                - env
                - NODE_EXTRA_CA_CERTS=/tls/ca.crt
                {{- end }}
                - node
                - -e
                - >-
                  fetch('{{ include "rfs.scheme" . }}://127.0.0.1:9870/health').then((answer) => answer.json()).then(({ ready, safeMode }) =>
                  process.exit(ready && !safeMode ? 0 : 1), () => process.exit(1))
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe: { {{ include "rfs.alive" . }}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 12 }
          # A long journal may have to be replayed first.
          startupProbe: { {{ include "rfs.alive" . }}, periodSeconds: 5, failureThreshold: 360 }
          resources: {{- toYaml .Values.namenode.resources | nindent 12 }}
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- if $hasBackups }}
            - { name: backups, mountPath: /backups }
            {{- end }}
            - { name: conf, mountPath: /conf, readOnly: true }
            - { name: secret, mountPath: /secret, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.ranger.policiesConfigMap }}
            - { name: policies, mountPath: /policies, readOnly: true }
            {{- end }}
            {{- if .Values.store.existingSecret }}
            - { name: store, mountPath: /store, readOnly: true }
            {{- end }}
            {{- if .Values.secure.enabled }}
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
      volumes:
        - { name: conf, configMap: { name: {{ $name }}, defaultMode: 0555 } }
        - { name: secret, secret: { secretName: {{ include "rfs.secret" . }}, defaultMode: 0440 } }
        - { name: tmp, emptyDir: {} }
        {{- with .Values.ranger.policiesConfigMap }}
        - { name: policies, configMap: { name: {{ . }} } }
        {{- end }}
        {{- with .Values.store.existingSecret }}
        - { name: store, secret: { secretName: {{ . }}, defaultMode: 0440 } }
        {{- end }}
        {{- if .Values.secure.enabled }}
        - { name: tls, secret: { secretName: {{ include "rfs.tlsSecret" . }}, defaultMode: 0440 } }
        {{- end }}
  volumeClaimTemplates: {{- include "rfs.claim" .Values.namenode.storage | nindent 4 }}
    {{- if $hasBackups }}
    {{- include "rfs.claim" (merge (dict "name" "backups") .Values.backups.storage) | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
{{- if .Values.outside.enabled }}
{{- range $i := until (int .Values.namenode.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-namenode-{{ $i }}-outside
  labels: {{- $labels | nindent 4 }}
spec:
  type: NodePort
  selector:
    statefulset.kubernetes.io/pod-name: {{ $name }}-namenode-{{ $i }}
  ports:
    - { name: rpc, port: 8020, nodePort: {{ add 30020 $i }} }
    - { name: http, port: 9870, nodePort: {{ add 30870 $i }} }
{{- end }}
{{- end }}
{{- if .Values.rackLabel }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-namenode
  labels: {{- $labels | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ .Release.Namespace }}-{{ $name }}-racks
  labels: {{- $labels | nindent 4 }}
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Release.Namespace }}-{{ $name }}-racks
  labels: {{- $labels | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ .Release.Namespace }}-{{ $name }}-racks }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-namenode, namespace: {{ .Release.Namespace }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-racks
  labels: {{- $labels | nindent 4 }}
rules:
  - { apiGroups: [""], resources: [pods], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-racks
  labels: {{- $labels | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-racks }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-namenode, namespace: {{ .Release.Namespace }} }
{{- end }}

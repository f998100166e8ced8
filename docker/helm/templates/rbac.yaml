{{- /* What the scripts of the namenodes and datanodes may read. */}}
{{- $name := include "rfs.name" . }}
{{- $labels := include "rfs.labels" (list . "configuration") }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
rules:
  - { apiGroups: [""], resources: [pods], verbs: [list] }
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-namenode, namespace: {{ .Release.Namespace }} }
  - { kind: ServiceAccount, name: {{ $name }}-datanode, namespace: {{ .Release.Namespace }} }
{{- range list "namenode" "datanode" }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-{{ . }}
  labels: {{- $labels | nindent 4 }}
{{- end }}
{{- if .Values.rackLabel }}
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
{{- end }}

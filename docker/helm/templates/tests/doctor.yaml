# `helm test`: sends a change through each namenode, and writes and reads a block on each datanode.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "rfs.name" . }}-test
  labels: {{- include "rfs.labels" (list . "test") | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec: {{- include "rfs.commandPod" (list . "test" "rfs doctor -D dfs.namenode.name.dir=/tmp/name -D dfs.datanode.data.dir=/tmp/blocks") | nindent 2 }}

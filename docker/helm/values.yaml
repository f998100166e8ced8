# The image of docker/Dockerfile, in a registry that your cluster can access.
image:
  repository: rfs
  tag: "" # by default the version of the chart
  pullPolicy: IfNotPresent
  pullSecrets: [] # such as [{ name: registry }]

# For all pods. The same keys below namenode, datanode, s3 or mirror override these.
pods:
  annotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  # Without a labelSelector, a constraint applies to the pods of one role.
  topologySpreadConstraints:
    - { topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway }
    - { topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway }
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
  # Daemons size their heaps, caches and workers by their limits. A namenode has workers only with rfs.namenode.rpc.workers.
  resources: { requests: { cpu: 100m, memory: 256Mi } }
  # For example a keytab and krb5.conf.
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# A namenode or datanode that is deleted or evicted keeps running until `rfs ok-to-stop` reports that it is safe, for at most this long.
maxStopWaitSeconds: 86400

# Clients use hdfs://NAMESERVICE.
nameservice: rfs

# Additional nameservices, such as [ns2, ns3], across which `rfs federation` partitions the namespace
# (docs/operate/federation.md). Each uses the `namenode` values, and joins automatically. Clients need no change.
# With `secure`, the certificate must also cover the new pods: see secure.hosts.
furtherNameservices: []

namenode:
  replicas: 3 # 3 or 5
  storage: { size: 50Gi, className: "" }
  resources: { requests: { cpu: "1", memory: 4Gi }, limits: { memory: 8Gi } }

# The leader keeps backups of the namespace on a second volume of its pod, in /backups
# (docs/recover/disaster-recovery.md). Choose a storage class that survives the loss of the other volumes, or copy
# the files elsewhere. A backup takes about 150 bytes per file. rfs.backup.interval and rfs.backup.keep in `settings` set
# the schedule and the retention. This cannot be changed by `helm upgrade`.
backups:
  enabled: true
  storage: { size: 50Gi, className: "" }

datanode:
  # A datanode has up to four worker threads, within its CPU limit. For a faster disk, set rfs.datanode.workers in `settings`.
  replicas: 3
  storage: { size: 500Gi, className: "" }
  resources: { requests: { cpu: "1", memory: 1Gi }, limits: { memory: 4Gi } }

# Gateways for S3 clients (docs/use/s3.md), behind the Service RELEASE-s3 with the port 9878. Users get keys:
#   kubectl exec RELEASE-namenode-0 -- rfs s3 key create alice
# rfs.s3.public-buckets in `settings` lists the buckets that allow public-read objects.
s3:
  replicas: 0
  # Worker threads per gateway. 0 means one per core of its CPU limit or its node, up to 16.
  workers: 0
  resources: { requests: { cpu: "1", memory: 512Mi }, limits: { memory: 2Gi } }

# Replicates a directory from another cluster to this one, or the reverse (docs/recover/mirror.md).
# `source` and `target` are URIs. To promote the target, first clear `source`, which stops the mirror.
mirror:
  source: ""
  target: ""
  options: []
  resources: { requests: { cpu: "1", memory: 512Mi }, limits: { memory: 2Gi } }

# Keep the namespace in TiKV or PostgreSQL (docs/operate/stores.md): the name of a Secret whose key `url` is the
# value of rfs.store. Its other keys are files in /store, for certificates. The namenodes' volumes then hold only the
# journal.
store:
  existingSecret: ""

# Access policies (docs/secure/ranger.md), from one of two sources.
ranger:
  # Ranger Admin, such as https://ranger.example.com:6182, and the service name of this file system in Ranger.
  url: ""
  service: ""
  # The name of a Secret with the keys `username` and `password`, for basic authentication to Ranger Admin.
  existingSecret: ""
  # Or the name of a ConfigMap whose key policies.json has the policies. Changes apply without a restart.
  policiesConfigMap: ""
  # Whether file modes and ACLs apply when no policy decides.
  fallback: true

# Clients outside the Kubernetes cluster. Namenodes get the fixed ports 30020 to 30024 and 30870 to 30874 on every node, and
# datanodes use the ports 9864 and 9866 of their own node. The ConfigMap RELEASE-outside has their configuration.
# Without `secure`, this needs insecure.allowOutsideAccess.
outside:
  enabled: false
  # The names or addresses of the nodes through which clients reach the namenodes. By default, the current nodes.
  nodes: []

# An Ingress for the console and for the S3 gateways, each with its host name. With `secure`, annotate the Ingress so that your
# controller uses HTTPS for the backends. Without `secure`, consoleHost needs insecure.allowOutsideAccess.
ingress:
  consoleHost: ""
  s3Host: ""
  className: ""
  annotations: {}
  tls: []

# For the Prometheus operator. Without `secure`, list its namespace in insecure.namespaces.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}

# Short-circuit reads (docs/data/caching.md#short-circuit-reads): a directory of each node for the datanode's socket,
# such as /var/lib/rfs. It must exist, belong to the user of the pods, and have mode 755. Clients mount it at the same
# path. They need hostNetwork, and this needs `outside`, because a client reads directly only from a datanode with its
# own address.
shortCircuit:
  hostPath: ""

# Centralized caching (docs/data/caching.md): the memory that each datanode may lock, such as 2g. Add the same amount to
# its memory limit. The container runtime must allow it (LimitMEMLOCK), or the datanodes refuse to start.
cache:
  size: ""

# Require authentication and encrypt all connections (docs/secure/authentication.md). Without Kerberos, users get tokens:
#   kubectl exec RELEASE-namenode-0 -- rfs token create alice --out /tmp/alice.token
# Prometheus can then read /metrics only with the setting rfs.http.metrics.anonymous: "true".
secure:
  enabled: false
  # A Secret with ca.crt, tls.crt and tls.key, from cert-manager or `rfs cert`. The CA must be used only for this
  # cluster, and the certificate must cover the pods' names and 127.0.0.1.
  # By default the chart generates one that is valid for ten years, and keeps it even after `helm uninstall`; `helm template` generates a new one each time.
  existingSecret: ""
  # Additional names and addresses for the generated certificate: an ingress, and with `outside` the addresses of all
  # nodes. After a change, delete the Secret RELEASE-tls before the upgrade. This generates a new CA.
  hosts: []

# Without `secure` or Kerberos, whoever reaches a daemon can act as any user. A NetworkPolicy then admits only the pods of
# the release's namespace. It has no effect unless your network plugin enforces policies.
insecure:
  # Other namespaces whose pods are admitted, such as [spark, monitoring].
  namespaces: []
  # Permits outside.enabled and ingress.consoleHost, which open their ports to every source.
  allowOutsideAccess: false

# The node label that holds the rack of a datanode. Empty means that all datanodes are in one rack. With a label,
# the namenodes get read access to nodes in the Kubernetes API.
rackLabel: topology.kubernetes.io/zone

# How long `rfs fs -undelete` can restore deleted or replaced files (docs/data/deletion.md#undelete). "0" disables
# undelete.
deleteRetention: 1d

# Additional settings for daemons and clients, for example dfs.replication: "2".
settings: {}

# The name of a Secret with the key cluster-secret. By default the chart generates one, and keeps it even after `helm uninstall`. Set it when
# you apply the output of `helm template`, because that generates a new secret each time.
existingSecret: ""

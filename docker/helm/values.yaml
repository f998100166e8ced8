# The image of docker/Dockerfile, in a registry that your cluster reaches.
image:
  repository: rfs
  tag: ""             # by default the version of the chart
  pullPolicy: IfNotPresent
  pullSecrets: []     # such as [{ name: registry }]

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
  # Daemons size their heaps, caches and workers by their limits.
  resources: { requests: { cpu: 100m, memory: 256Mi } }
  # For example a keytab and krb5.conf.
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# A namenode or datanode that is deleted or evicted keeps running until `rfs ok-to-stop` agrees, but at most this long.
maxStopWaitSeconds: 86400

# Clients use hdfs://NAMESERVICE.
nameservice: rfs

# The names of more groups of namenodes, such as [ns2, ns3], among which `rfs federation` divides the namespace
# (docs/guides/clusters/federation.md). Each is like `namenode`, and joins by itself. Clients need no change.
# With `secure`, the certificate must be for the new pods too: see secure.hosts.
furtherNameservices: []

namenode:
  replicas: 3         # 3 or 5
  storage: { size: 50Gi, className: "" }
  resources: { requests: { cpu: "1", memory: 4Gi }, limits: { memory: 8Gi } }

# The leader keeps backups of the namespace on a second volume of its pod, in /backups
# (docs/guides/emergencies/disaster-recovery.md). Choose a class that outlives the loss of the other volumes, or copy
# the files away. Each needs about 150 bytes for a file, and rfs.backup.interval and rfs.backup.keep in `settings` say
# how many there are. This cannot be changed by `helm upgrade`.
backups:
  enabled: true
  storage: { size: 50Gi, className: "" }

datanode:
  # A datanode has up to four worker threads, within its CPU limit. For a faster disk, set rfs.datanode.workers in `settings`.
  replicas: 3
  storage: { size: 500Gi, className: "" }
  resources: { requests: { cpu: "1", memory: 1Gi }, limits: { memory: 4Gi } }

# Gateways for S3 clients (docs/guides/clients/s3.md), behind the Service RELEASE-s3 with the port 9878. Users get keys:
#   kubectl exec RELEASE-namenode-0 -- rfs s3 key create alice
# rfs.s3.public-buckets in `settings` opens buckets for objects that everybody may read.
s3:
  replicas: 0
  # The threads of a gateway. With 0 there is one for each core of its CPU limit or its node, and at most 16.
  workers: 0
  resources: { requests: { cpu: "1", memory: 512Mi }, limits: { memory: 2Gi } }

# Keeps a copy of a directory of another cluster in this one, or the other way round (docs/guides/clusters/mirror.md).
# Both are URIs. To promote the target, first empty `source`, which stops the mirror.
mirror:
  source: ""
  target: ""
  options: []
  resources: { requests: { cpu: "1", memory: 512Mi }, limits: { memory: 2Gi } }

# Keep the namespace in TiKV or PostgreSQL (docs/guides/clusters/stores.md): the name of a Secret whose key `url` is the
# value of rfs.store. Its other keys are files in /store, for certificates. The namenodes' volumes then hold only the
# journal.
store:
  existingSecret: ""

# Access policies (docs/guides/security/ranger.md), from one of two sources.
ranger:
  # Ranger Admin, such as https://ranger.example.com:6182, and the name of this filesystem there.
  url: ""
  service: ""
  # The name of a Secret with the keys `username` and `password`, for a basic login at Ranger Admin.
  existingSecret: ""
  # Or the name of a ConfigMap whose key policies.json has the policies. A change of it needs no restart.
  policiesConfigMap: ""
  # Whether modes and ACLs decide what no policy does.
  fallback: true

# Clients outside the Kubernetes cluster. Namenodes get the fixed ports 30020 to 30024 and 30870 to 30874 on every node, and
# datanodes use the ports 9864 and 9866 of their own node. The ConfigMap RELEASE-outside has their configuration.
# Without `secure` there is no login: then only open this in a network in which you trust everybody.
outside:
  enabled: false
  # The names or addresses of the nodes through which clients reach the namenodes. By default those that exist now.
  nodes: []

# An Ingress for the console and for the S3 gateways, each with its host name. With `secure`, tell your controller by an
# annotation that the backends use HTTPS. Without `secure`, everybody who reaches the console can act as any user.
ingress:
  consoleHost: ""
  s3Host: ""
  className: ""
  annotations: {}
  tls: []

# For the Prometheus operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}

# Short-circuit reads (docs/guides/clients/short-circuit-reads.md): a directory of each node for the datanode's socket,
# such as /var/lib/rfs. It must exist, belong to the user of the pods, and have mode 755. Clients mount it at the same
# path. They need hostNetwork, and this needs `outside`, because a client reads directly only from a datanode with its
# own address.
shortCircuit:
  hostPath: ""

# Centralized caching (docs/guides/data/caching.md): the memory that each datanode may lock, such as 2g. Add as much to
# its memory limit. The container runtime must allow it (LimitMEMLOCK), or the datanodes refuse to start.
cache:
  size: ""

# Refuse strangers and encrypt all connections, without Kerberos (docs/guides/security/README.md). Users get tokens:
#   kubectl exec RELEASE-namenode-0 -- rfs token create alice --out /tmp/alice.token
# Prometheus can then read /metrics only with the setting rfs.http.metrics.anonymous: "true".
secure:
  enabled: false
  # A Secret with ca.crt, tls.crt and tls.key, from cert-manager or `rfs cert`. Its CA must sign for nothing but this
  # cluster, and it must be for the pods' names and 127.0.0.1.
  # By default the chart makes one for ten years, and keeps it even after `helm uninstall`; `helm template` makes a new one each time.
  existingSecret: ""
  # More names and addresses for the certificate that the chart makes: an ingress, and with `outside` the addresses of all
  # nodes. After a change, delete the Secret RELEASE-tls before the upgrade. That makes a new CA.
  hosts: []

# The label of nodes that names the rack of a datanode. Empty means that all datanodes are in one rack. With a label,
# the namenodes may read the nodes in the Kubernetes API.
rackLabel: topology.kubernetes.io/zone

# For so long, `rfs fs -undelete` brings back what was deleted or replaced (docs/guides/data/undelete.md). "0" switches
# that off.
deleteRetention: 1d

# More settings for daemons and clients, for example dfs.replication: "2". To stop DNS rebinding, list the names of your
# ingress and services: rfs.http.allowed-hosts: "hdfs.example.com,*.svc,*.cluster.local".
settings: {}

# The name of a Secret with the key cluster-secret. By default the chart makes one, and keeps it even after `helm uninstall`. Set it when
# you apply the output of `helm template`, because that makes a new secret each time.
existingSecret: ""

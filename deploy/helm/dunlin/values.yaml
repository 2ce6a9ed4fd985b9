# SPDX-License-Identifier: Apache-2.0
# Every key is explained above it. values.schema.json rejects any key that is not listed here.
# Where a default differs between a new release and an existing one, `helm template` and Argo CD cannot tell which it is. The chart then names the values to set.

# -- Values that a parent chart shares with all of its charts; this chart reads none of them.
global: {}

# -- Replaces the chart's name in the names of all objects.
nameOverride: ""
# -- Replaces release and chart name in the names of all objects; at most 40 characters.
fullnameOverride: ""

image:
  # -- Repository of the image; deploy/docker/build-image builds one.
  repository: dunlin
  # -- Tag of the image; empty means the chart's appVersion.
  tag: ""
  # -- Digest such as sha256:...; when it is set, the tag is ignored.
  digest: ""
  # -- Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
  # -- Names of secrets with which the image is pulled.
  pullSecrets: []

cluster:
  # -- How many shards share the 16,384 slots: at least 3, so that a majority is left if a primary fails.
  # -- Or 1, with `replicas: 2`: then all pods vote, and clients need no cluster support.
  shards: 3
  # -- Replicas of each shard besides its primary.
  replicas: 1
  # -- Must be true for `replicas: 0`, where the data of a lost pod is missing until the pod comes back.
  acceptNoReplica: false
  # -- Must be true for one shard with one replica: two nodes have no automatic failover.
  acceptNoFailover: false
  # -- Milliseconds without contact after which a node counts as failing; then failover begins.
  nodeTimeoutMs: 5000
  # -- lossless (no failover loses an acknowledged write) or async. Empty leaves the mode as it is, and a new cluster is then lossless,
  # -- unless it cannot be or is a cache. lossless has `appendfsync always`, unless `config` has another value, and needs `persistence` with `appendonly`.
  durability: ""
  # -- With `durability: lossless`, a shard refuses writes while fewer of its nodes are in sync. At most `replicas` + 1.
  # -- 0 leaves the number as it is. A new cluster then has 2 with two or more replicas, and otherwise 1.
  minCopies: 0
  # -- The DNS domain of Kubernetes, part of every node's name.
  domain: cluster.local
  # -- Keep shards that are no longer in the release, with all objects that they need, so that lowering `shards` never stops a pod
  # -- that still owns slots. `helm uninstall` keeps them, too; NOTES.txt says what to do next.
  keepRemovedShards: true
  # -- Any other redis.conf directive, such as `maxmemory-policy: allkeys-lru`. A list writes the directive once per entry.
  # -- Those that hold secrets, such as `user`, go into a Secret instead of the ConfigMap.
  config: {}

# -- Client port of a node; the cluster bus listens 10,000 above it. The primary port of one shard is 1 above it, the external port 2, the replica port 3.
port: 6379

# Pods notice a changed Secret without a restart. Turning `auth` or `tls` on or off in a running cluster needs a restart of all nodes at once.
auth:
  # -- Whether clients need a password and nodes a secret for the cluster bus: true, false or auto. With auto, a new cluster gets both and an
  # -- existing one stays as it is. `helm template` and Argo CD cannot tell which it is, so they need `existingSecret`, or false.
  enabled: auto
  # -- Must be true if `external` or `service.type` leads clients outside Kubernetes to nodes that need neither a password nor a certificate.
  acceptNoPassword: false
  # -- A Secret with the two keys below; empty means that the chart makes one with random values, whose name ends in -auth.
  existingSecret: ""
  # -- Its key with the passwords of the user `default`, one on each line. All are accepted; replicas send the first.
  passwordKey: password
  # -- Its key with the secrets of the cluster bus, one on each line, of at least 16 characters. Clients do not need them.
  busSecretKey: bus-secret
  # -- A Secret with an ACL file of further users. Leave `default` out of it: replicas and the control plane log in as that user.
  usersSecret: ""
  # -- Its key with that file.
  usersKey: users.acl

tls:
  # -- Use TLS, and only TLS, for clients, replication, the cluster bus and the control plane. Probes and metrics stay plain HTTP.
  # -- Without `existingSecret` and `certManager`, the chart generates a certificate for ten years, in a Secret whose name ends in -tls.
  enabled: false
  # -- A Secret with tls.crt and tls.key. The certificate must be for servers and clients, and for the name *.NAMESPACE.svc.DOMAIN.
  existingSecret: ""
  certManager:
    # -- Instead of `existingSecret`: the issuer from which cert-manager gets the certificate, such as {name: cache-ca, kind: Issuer}.
    issuerRef: {}
    # -- How long a certificate is valid, such as 720h; empty means cert-manager's default.
    duration: ""
  # -- A Secret with the authorities to trust; empty means the certificate's own Secret.
  caSecret: ""
  # -- Its key with their certificates.
  caKey: ca.crt
  # -- Whether clients show a certificate from one of these authorities: none, optional or required.
  clientCertificates: none

metrics:
  serviceMonitor:
    # -- Have the Prometheus Operator scrape nodes, control plane and followers.
    enabled: false
    # -- Time between two scrapes, such as 30s; empty means Prometheus's default.
    interval: ""
    # -- Labels by which your Prometheus selects it, such as {release: kube-prometheus-stack}.
    labels: {}
  rules:
    # -- A PrometheusRule with the alerts of files/alerts.yaml for this release; needs the ServiceMonitor.
    enabled: false
    # -- Labels by which your Prometheus selects it.
    labels: {}
  dashboard:
    # -- A ConfigMap with a Grafana dashboard, which opens with this release and can show the others too.
    enabled: false
    # -- Labels by which Grafana's sidecar finds it; empty means {grafana_dashboard: "1"}.
    labels: {}

# -- Format of the logs of nodes and control plane: text or json.
logFormat: text

memory:
  # -- Percentage of the memory limit that `maxmemory` gets, up to 31 GiB; the rest is for the JVM, buffers and fragmentation. Below 1 GiB less fits: 42 with 512Mi, and 25 with 256Mi.
  maxmemoryPercent: 60
  # -- Java heap of a node in MiB. It holds scripts and the state of clients, not data; 0 means an eighth of the memory limit if that is left, from 256 to 8192, and a quarter of a limit below 1 GiB.
  heapMiB: 0
  # -- A fixed limit in MiB for the buffers of connections and replicas; they can reach twice this. With 0, buffers use the memory that is free in the pod.
  directMiB: 0

# -- Resources of a node's container; a memory limit is required, because `maxmemory` is derived from it.
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

persistence:
  # -- Keep each pod's data and identity on its own volume. Without it, a pod that moves is a new, empty node.
  enabled: true
  # -- Size of each volume, which should be three times `maxmemory` plus 5 GB. It can be raised if the storage class lets volumes grow.
  # -- Empty means that size in a release that `helm install` creates on new volumes, and 8Gi in all others.
  # -- `helm template` and Argo CD need a size if three times `maxmemory` is more than that.
  size: ""
  # -- For `helm template` and Argo CD: before you raise `size`, put its first value here. Volumes start at this size, and then grow.
  initialSize: ""
  # -- Storage class; empty means the cluster's default.
  storageClass: ""
  # -- Write each command to the append-only file.
  appendonly: true
  # -- What happens to the volumes when a StatefulSet is deleted: Retain or Delete.
  whenDeleted: Retain

backup:
  # -- When to back up all data, as a cron schedule in UTC such as "0 2 * * *"; empty means never.
  schedule: ""
  # -- How many of the newest backups stay. If this and the next four values are 0, all do.
  keep: 7
  # -- Backups that are younger than so many days stay as well.
  keepDays: 0
  # -- The last backup of each of so many days stays as well, in UTC.
  keepDaily: 0
  # -- The same for weeks, such as 4.
  keepWeekly: 0
  # -- The same for months, such as 6.
  keepMonthly: 0
  # -- For how many days the last backup from before a loss, a flush or a sharp drop stays. Use 0 for a cache that is flushed regularly.
  holdDays: 30
  # -- Instead of `s3`: a PersistentVolumeClaim for the backups of this release alone.
  # -- With an archive it should be ReadWriteMany. Otherwise only pods on the archiver's machine can mount it.
  existingClaim: ""
  # -- Annotations that give the pods that back up and restore an IAM role. The chart puts them on a service account whose name ends in -backup.
  serviceAccountAnnotations: {}
  # -- Instead: an existing service account for those pods. With neither value, they use that of the nodes.
  serviceAccountName: ""
  s3:
    # -- Where the backups of this release alone go, as s3://BUCKET/PREFIX.
    url: ""
    # -- URL of an S3-compatible server; empty means Amazon S3.
    endpoint: ""
    # -- Region of the bucket.
    region: us-east-1
    # -- A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; empty means the IAM role of the pod or of its machine.
    existingSecret: ""
    # -- Server-side encryption to ask for: AES256, aws:kms or aws:kms:dsse; empty means the bucket's default.
    sse: ""
    # -- ID or ARN of the KMS key to encrypt with. Without `sse`, it means aws:kms.
    kmsKeyId: ""
    # -- Whether the bucket is in the URL's path (path) or in its host name (virtual); empty means path if there is an `endpoint`.
    addressing: ""
    # -- A Secret whose ca.crt has the authority of the server's certificate; empty means the public authorities.
    caSecret: ""
  # -- Resources of the pods that back up, archive, restore, import and follow. Half of the memory limit is their Java heap.
  resources:
    requests:
      cpu: 500m
      memory: 256Mi
    limits:
      memory: 1Gi
  # -- Labels of the pods of all Jobs: backup, restore, import, rejoin and rehearsal.
  podLabels: {}
  # -- Their annotations.
  podAnnotations: {}
  # -- Their affinity. Each list in it replaces the chart's list of the same name.
  affinity: {}
  scratch:
    # -- Size of a volume for each pod's temporary files, which is deleted with the pod; auto means `maxmemory` plus 16 GiB for each shard, and empty the machine's disk.
    size: ""
    # -- Its storage class; empty means the cluster's default.
    storageClass: ""

archive:
  # -- Archive every write in the location that `backup` names, for point-in-time recovery.
  enabled: false
  # -- Its directory in the backup location. A release that has lost its volumes is another cluster, and needs a new one.
  directory: archive
  # -- How many days back times stay restorable.
  keepDays: 7
  # -- Hours between two base backups.
  baseHours: 6
  # -- Further options of `clusterctl archive`, such as [--verify-hours=48].
  args: []
  # -- With 2, the second pod waits, and takes over when the first one stops. They prefer different machines.
  pods: 1
  # -- Labels of these pods.
  podLabels: {}
  # -- Their annotations.
  podAnnotations: {}
  # -- Their affinity. Each list in it replaces the chart's list of the same name.
  affinity: {}
  scratch:
    # -- Size of a volume for each pod's temporary files, which is deleted with the pod; auto means `maxmemory` plus 16 GiB for each shard, and empty the machine's disk.
    size: ""
    # -- Its storage class; empty means the cluster's default.
    storageClass: ""
  rehearsal:
    # -- When to load the newest restore point into a temporary node, as a cron schedule in UTC; empty means never.
    schedule: ""
    # -- Further options of `clusterctl rehearse`, such as [--replay-memory=128].
    args: []

standby:
  # -- HOST:PORT of the other region's cluster. Unless `active` is set, this release becomes its standby.
  # -- A cluster without a role passes /active only after its follower has tried to ask that one.
  from: ""
  # -- Set it in the region that is active at first. It follows only after a switchover.
  active: false
  # -- Whether an empty cluster refuses writes until the other region has answered, or until `clusterctl standby activate`.
  # -- A rebuilt region cannot tell an unreachable partner from a first install, so auto means true for a new release. An existing one stays as it is.
  requireRole: auto
  # -- Whether the other region's follower may demote this cluster after a forced promotion. Unless this is true, it
  # -- may not, so a clone of the standby cannot either. This release's own follower still demotes it.
  remoteDemotion: null
  # -- A Secret that appears as /etc/link, with the password and certificates for the other cluster.
  existingSecret: ""
  # -- How to log in there, such as [--from-user=link, --from-password-file=/etc/link/password, --from-tls-ca=/etc/link/ca.crt].
  linkArgs: []
  # -- Further options of `clusterctl standby follow`, such as [--accept-source].
  args: []
  # -- With 2, the second pod waits, and takes over when the first one stops. They prefer different machines.
  pods: 1
  # -- Labels of these pods.
  podLabels: {}
  # -- Their annotations.
  podAnnotations: {}
  # -- Their affinity. Each list in it replaces the chart's list of the same name.
  affinity: {}
  scratch:
    # -- Size of a volume for each pod's temporary files, which is deleted with the pod; auto means `maxmemory` plus 16 GiB for each shard, and empty the machine's disk.
    size: ""
    # -- Its storage class; empty means the cluster's default.
    storageClass: ""
  # -- Whether they are ready only while they pass /ready. A wrong login then stops their rollout, but `helm --wait`
  # -- fails while the other region cannot be reached.
  readyNeedsPartner: false
  # -- After a forced promotion of the other cluster: a Job saves this one in the directory `rejoin` of the place under `backup`, and makes it the standby. Unset it afterwards.
  rejoin: false

# Each of these two makes a Job that runs once. Empty the value afterwards, because Kubernetes refuses upgrades that change a Job. If a Job is
# recreated, for example by a rollback, it fails and loads nothing.
restore:
  # -- Name of the backup to restore from the place under `backup`, or `newest`.
  backup: ""
  # -- Instead: the time to restore from the archive, such as "2026-03-01T10:15:00Z".
  toTime: ""
  # -- The directory of that archive; empty means `archive.directory`.
  archiveDirectory: ""
  # -- Further options of `clusterctl restore`. A cluster that has keys is refused without [--merge, --yes] or [--flush, --yes].
  args: []
  # -- Raise it to run the same restore again.
  attempt: 1

import:
  # -- Arguments of `clusterctl import`, such as [--from=redis.old:6379, --follow] or [/files/dump.rdb].
  args: []
  # -- Raise it to run the same import again.
  attempt: 1
  # -- A PersistentVolumeClaim that appears as /files.
  existingClaim: ""
  # -- A Secret that appears as /etc/peer, for options such as --from-password-file=/etc/peer/password.
  existingSecret: ""

controlPlane:
  # -- Run the control plane, which forms the cluster and changes it. Without it the pods wait to be joined by hand.
  enabled: true
  # -- Port of its gRPC service.
  port: 7000
  # -- Java heap in MiB.
  heapMiB: 192
  # -- Size of the volume that keeps its journal.
  storage: 1Gi
  # -- Of a new StatefulSet. Parallel lets a rollback replace a pod that cannot start. Empty means Parallel, but OrderedReady with
  # -- `helm template` and Argo CD, which cannot tell whether the StatefulSet is new.
  podManagementPolicy: ""
  # -- Let it restart pods in a safe order, remove drained shards, and write events. It gets a token and, for each shard, a Role that
  # -- covers only that shard's objects. The user who installs the chart must be allowed to create Roles.
  kubernetes: true
  # -- An existing service account for it; empty means that one is created, unless `serviceAccount.create` is false.
  serviceAccountName: ""
  # -- A Secret with the tokens of its callers, as lines of `ROLE NAME TOKEN`. Without one, the control plane of a cluster with a password
  # -- or TLS makes an admin token, which `clusterctl token` prints in its pod.
  tokensSecret: ""
  # -- Its key with those lines.
  tokensKey: tokens
  # -- Labels of its pod.
  podLabels: {}
  # -- Annotations of its pod.
  podAnnotations: {}
  # -- Resources of its container.
  resources:
    requests:
      cpu: 100m
      memory: 384Mi
    limits:
      memory: 512Mi

console:
  # -- Serve the web console and the JSON API through the control plane's Service. Callers are checked as for gRPC.
  enabled: true
  # -- Its port. If the control plane already uses that port, the next one is taken.
  port: 7080
  # -- Host names by which browsers reach it, besides localhost, IP addresses, the short names of the Service and `ingress.host`.
  hosts: []
  ingress:
    # -- Create an Ingress for this host name. It needs `controlPlane.tokensSecret`.
    host: ""
    # -- Its IngressClass; empty means the default.
    className: ""
    # -- A Secret with the certificate for that host. Without TLS, tokens cross the network unencrypted.
    tlsSecret: ""
    # -- Its annotations.
    annotations: {}

service:
  # -- Type of the Service through which clients find the cluster: ClusterIP, NodePort or LoadBalancer. Cluster clients then
  # -- connect to the addresses that nodes announce, which exist only inside Kubernetes; see `external`. With one shard, it leads to the primary.
  type: ClusterIP
  # -- Its port on the machines, unless it is a ClusterIP; 0 lets Kubernetes choose.
  nodePort: 0
  # -- Annotations of that Service.
  annotations: {}

sentinel:
  # -- With one shard: the port on which the pods answer as Sentinels, and that of the Service whose name ends in -sentinel.
  port: 26379
  # -- With one shard: the port to which Sentinel clients are sent, such as 6383. It gives a pod one address in both roles, which
  # -- StackExchange.Redis needs. With 0, they are sent to the primary port and the replica port.
  # -- auto means `port` + 4 for a new release. An existing one stays as it is.
  standalonePort: auto

external:
  # -- Give each pod a Service for cluster clients outside Kubernetes. They start at the Service whose name ends in -external.
  enabled: false
  # -- Type of these Services: NodePort or LoadBalancer.
  type: NodePort
  # -- With NodePort, a multiple of 10. Pod P of shard S gets this port + 10 x S + P, and clients start at this port + 9.
  nodePortBase: 31000
  # -- With NodePort, a name or address that leads to the machines; empty means the IPv4 address of each pod's machine.
  host: ""
  # -- With LoadBalancer, clients are sent to POD.DOMAIN. The Services have the annotation by which ExternalDNS creates these names.
  domain: ""
  # -- Annotations of these Services.
  annotations: {}
  # -- With LoadBalancer, the CIDRs that may connect; empty means all. With NodePort, use networkPolicy.external.
  sourceRanges: []
  # -- Cluster or Local. Local keeps the client's address, but a machine then forwards only to its own pods. Empty means Local if networkPolicy.external is used.
  trafficPolicy: ""

activeCheck:
  # -- A Service, whose name ends in -active, for the health check of a DNS service or a global load balancer.
  # -- It serves only /active: no metrics, and no data.
  enabled: false
  # -- NodePort, at `external.nodePortBase` + 8; LoadBalancer; or ClusterIP, for an Ingress of your own.
  type: NodePort
  # -- Port of that Service and of the nodes.
  port: 8081
  # -- Annotations of that Service.
  annotations: {}
  # -- With LoadBalancer, the CIDRs that may connect; empty means all.
  sourceRanges: []

topology:
  # -- Keep pods of one shard on different machines: required, balanced, preferred, none or auto. With balanced, they share a machine only if every
  # -- machine has one of them. auto means balanced for a release that `helm install` creates on new volumes. An existing one stays as it is.
  # -- Unless it is none, all pods are spread where possible.
  hostAntiAffinity: auto
  # -- Spread the pods of one shard over zones: required, preferred or none. Unless it is none, all pods are spread where possible.
  zoneSpread: preferred
  # -- With `zoneSpread: required`, a zone takes only one pod of a shard while fewer zones than this have a usable machine.
  # -- auto means 3 for a new release. An existing one stays as it is, which is 1 if it was installed with 2.0.0 or earlier.
  minZones: auto

pdb:
  # -- One PodDisruptionBudget for all nodes, which lets one pod go at a time. The control plane, each follower, and the Job of a restore, import or rejoin get their own.
  enabled: true
  # -- For the nodes: IfHealthyBudget protects the last good copy; AlwaysAllow lets unready pods be evicted at any time, although they may vote.
  unhealthyPodEvictionPolicy: IfHealthyBudget

probes:
  # -- Port on which a pod says over HTTP whether it is alive (/live) and ready (/ready), and serves /metrics.
  port: 8080
  # -- Seconds a probe may take before it counts as failed.
  timeoutSeconds: 5
  # -- Seconds between two checks whether a node is alive.
  periodSeconds: 10
  # -- Seconds between two checks whether it is ready.
  readinessPeriodSeconds: 2
  # -- Number of failed checks in a row after which a node is restarted.
  livenessFailures: 3
  # -- Seconds that a node may take to start and load its data; with a large memory limit it gets more.
  startupSecondsMin: 300

networkPolicy:
  # -- Allow only these connections: clients to the client port, nodes and control plane to each other.
  enabled: false
  # -- Who may connect to the client port, as NetworkPolicyPeers; empty means every pod of the namespace.
  clients: []
  # -- Who may connect to the external port, as NetworkPolicyPeers; empty means everybody.
  external: []
  # -- Who may connect to the control plane, as NetworkPolicyPeers; empty means nobody from outside.
  operators: []
  # -- Who may read metrics, as NetworkPolicyPeers; empty means Prometheus's pods in any namespace if there is a ServiceMonitor, else nobody.
  monitors: []
  # -- Also admit the tunnel and the probes of Istio's ambient mode. Through the tunnel, each admitted peer reaches every port.
  istioAmbient: false

serviceAccount:
  # -- Create a service account for the nodes' pods; they get no token for it.
  create: true
  # -- Its name, or that of an existing one; empty means the release's name.
  name: ""
  # -- Its annotations.
  annotations: {}

# -- Ordered: the control plane restarts one pod of the whole cluster at a time, replicas before primaries, and waits until it is in sync;
# -- without `controlPlane.kubernetes` it means RollingUpdate. RollingUpdate: Kubernetes restarts one pod per shard at a time, the highest
# -- number first. OnDelete: a pod is restarted only when someone deletes it.
updateStrategy: Ordered
# -- With RollingUpdate, seconds a restarted pod must have been ready before the next one is restarted.
minReadySeconds: 5
# -- Seconds a node gets to hand over and save before it is killed; 0 means as long as saving `maxmemory` may take, at least 60.
terminationGracePeriodSeconds: 0
# -- Further JVM options of the nodes, such as the garbage collector and logging; `memory.heapMiB` sets the heap's size.
jvmOptions: ["-XX:+UseSerialGC"]
# -- Annotations of the nodes' pods.
podAnnotations: {}
# -- Labels of the nodes' pods.
podLabels: {}
# -- User, group and fsGroup of all pods. `assigned` leaves them to the platform, as OpenShift requires.
userId: 10001
# -- Priority class of all pods.
priorityClassName: ""
# -- Node selector of all pods.
nodeSelector: {}
# -- Tolerations of all pods.
tolerations: []
# -- Further environment variables of the nodes' containers, as EnvVars.
extraEnv: []

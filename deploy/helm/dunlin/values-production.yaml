# SPDX-License-Identifier: Apache-2.0
# For data that exists nowhere else. Copy this file, and check the lines that say YOURS. values.yaml explains every value.

cluster:
  # With three pods in a shard, each write is on two disks, and the shard takes writes while one pod is down.
  replicas: 2

# maxmemory is 60% of this, and the sizes of all volumes follow from it.
resources:
  requests:
    memory: &memory 2Gi                     # YOURS: the memory of each node
  limits:
    memory: *memory

persistence:
  storageClass: ""                          # YOURS: binds with WaitForFirstConsumer; empty means the default class

# A pod stays pending rather than share a machine or a zone with its shard, where its volume would then keep it.
topology:
  hostAntiAffinity: required
  zoneSpread: required

auth:
  enabled: true
  usersSecret: cache-users
tls:
  enabled: true
# Admits the pods of this namespace; `clients` selects others.
networkPolicy:
  enabled: true

# The archive restores any second of the last week, and the backups reach back half a year.
backup:
  s3:
    url: ""                                 # YOURS: s3://BUCKET/PREFIX, for this release alone
    region: us-east-1                       # YOURS: the bucket's region; outside Amazon S3, also add `endpoint`
    existingSecret: cache-s3
  schedule: "0 2 * * *"
  keepWeekly: 4
  keepMonthly: 6
  scratch: {size: auto}
archive:
  enabled: true
  scratch: {size: auto}
  rehearsal: {schedule: "0 4 * * *"}

metrics:
  serviceMonitor:
    enabled: true
    labels: &prometheus
      release: kube-prometheus-stack        # YOURS: the label by which your Prometheus selects monitors and rules
  rules:
    enabled: true
    labels: *prometheus
  dashboard:
    enabled: true

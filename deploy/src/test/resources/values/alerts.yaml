# SPDX-License-Identifier: Apache-2.0
cluster: {shards: 1, replicas: 1, acceptNoFailover: true, config: {cluster-backup-max-age: 3600}}
backup: {schedule: "0 * * * *", s3: {url: "s3://safe", existingSecret: keys}}
archive: {enabled: true}
metrics: {serviceMonitor: {enabled: true}, rules: {enabled: true}}

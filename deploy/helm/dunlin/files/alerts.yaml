# SPDX-License-Identifier: Apache-2.0
# Alert rules for Prometheus; see docs/operate/monitoring.md. They apply to jobs that have "dunlin" in their names.
# Every selector says so in the same words, so that the chart, or you, can replace them.
groups:
  - name: dunlin-nodes
    rules:
      - alert: DunlinDown
        expr: |-
          up{job=~".*dunlin.*",component!~"archive|standby"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: "See whether the process runs, and read the end of its log."
      - alert: DunlinNodeStalled
        expr: |-
          redis_up{job=~".*dunlin.*"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} runs but does not answer"
          description: "Look for a script that does not end (SCRIPT KILL), a very slow command, or swapping."
      - alert: DunlinNodeNotReady
        expr: |-
          dunlin_ready{job=~".*dunlin.*"} == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          description: "GET /ready says why."
      - alert: DunlinClusterDown
        expr: |-
          redis_cluster_state{job=~".*dunlin.*"} == 0
          and redis_cluster_slots_assigned{job=~".*dunlin.*"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} sees the cluster as down"
          description: "Run clusterctl status, and bring the missing primaries back."
      - alert: DunlinSlotsFailed
        expr: |-
          redis_cluster_slots_fail{job=~".*dunlin.*"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} sees slots whose primary has failed"
          description: "No replica has taken over. Run clusterctl status, and bring a node of that shard back."
      - alert: DunlinShardStopped
        expr: |-
          dunlin_durability_stopped{job=~".*dunlin.*"} == 1
          or dunlin_controlplane_findings{job=~".*dunlin.*",check="shard_stopped"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reports a lossless shard that accepts no writes"
          description: "Run clusterctl check. It names the nodes that the shard waits for."
      - alert: DunlinInSyncSetIncomplete
        expr: |-
          (dunlin_durability_in_sync{job=~".*dunlin.*"} == 0 and dunlin_durability_lossless{job=~".*dunlin.*"} == 1)
          or dunlin_controlplane_findings{job=~".*dunlin.*",check="in_sync_set_incomplete"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports a node outside the in-sync set of its lossless shard"
          description: "That node cannot take over. Run clusterctl check, and start the node or see why it lags."
      - alert: DunlinLossAccepted
        expr: |-
          increase(dunlin_durability_losses_accepted_total{job=~".*dunlin.*"}[1h]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is in a shard that was started by accept-data-loss in the last hour"
          description: "Acknowledged writes may be lost. The control plane's audit log names the caller."
      - alert: DunlinDataLost
        expr: |-
          dunlin_controlplane_findings{job=~".*dunlin.*",check="data_lost",severity="warn"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reports a primary that has restarted without its data"
          description: "Run clusterctl check. It names the backup that has the keys."
      - alert: DunlinReplicaLinkDown
        expr: |-
          redis_master_link_up{job=~".*dunlin.*"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not follow its primary"
          description: "The replica's log says why. Check passwords and certificates."
      - alert: DunlinDataDiverged
        expr: |-
          dunlin_replica_diverged{job=~".*dunlin.*"} == 1
          or increase(dunlin_divergences_total{job=~".*dunlin.*"}[15m]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} could not apply a write"
          description: "A replica cannot take over until a full sync has repaired it. Search its log for diverged."
      - alert: DunlinPrimaryHasOlderData
        expr: |-
          dunlin_replica_refusing_primary{job=~".*dunlin.*"} == 1
          or increase(dunlin_older_primaries_total{job=~".*dunlin.*"}[15m]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has a primary that came back with older data"
          description: "If the replica refuses it, run REPLICAOF NO ONE there. Otherwise writes were lost."
      - alert: DunlinReplicasLost
        expr: |-
          redis_connected_slaves{job=~".*dunlin.*"} == 0
          and dunlin_cluster_owned_slots{job=~".*dunlin.*"} > 0
          and on (namespace, job) max_over_time(redis_connected_slaves{job=~".*dunlin.*"}[1d]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has slots but no replica, in a cluster that had replicas"
          description: "Nothing can take over from it. Bring its replica back, or add one."
      - alert: DunlinReplicaLagging
        expr: |-
          dunlin_replica_lag_bytes{job=~".*dunlin.*"} > 10 * deriv(redis_master_repl_offset{job=~".*dunlin.*"}[5m]) + 1e6
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a replica that is more than 10 seconds of writes behind"
          description: "A failover would lose them. Check the replica's CPU, disk and network."
      - alert: DunlinFullSyncsRepeat
        expr: |-
          increase(dunlin_syncs_total{job=~".*dunlin.*",kind="full"}[30m]) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sends its whole data set again and again"
          description: "Run clusterctl check. It says why a sync has failed, and which limit to raise. If none has failed, raise repl-backlog-size."
      - alert: DunlinMemoryNearlyFull
        expr: |-
          redis_memory_used_bytes{job=~".*dunlin.*"} / (redis_memory_max_bytes{job=~".*dunlin.*"} > 0) > 0.9
          and on (namespace, job, instance) redis_instance_info{job=~".*dunlin.*",maxmemory_policy="noeviction"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses over 90% of maxmemory and may not evict"
          description: "Raise maxmemory, add a shard, or delete keys."
      - alert: DunlinWritesRefused
        expr: |-
          rate(redis_errors_total{job=~".*dunlin.*",err=~"OOM|MISCONF|NOREPLICAS"}[5m]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses writes"
          description: "The label err says what it lacks: memory (OOM), a working disk (MISCONF) or replicas (NOREPLICAS)."
      - alert: DunlinCommitsWaiting
        expr: |-
          dunlin_durability_commit_wait_seconds{job=~".*dunlin.*"} >= 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} holds back replies, because it commits nothing"
          description: "A member of the in-sync set is slow or down. Run clusterctl check."
      - alert: DunlinSlotsHeld
        expr: |-
          dunlin_cluster_held_slots{job=~".*dunlin.*"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has slots that refuse clients until a backup is loaded"
          description: "Unless clusterctl recover --from is still running, run clusterctl check."
      - alert: DunlinDiskFailing
        expr: |-
          redis_rdb_last_bgsave_status{job=~".*dunlin.*"} == 0
          or redis_aof_last_write_status{job=~".*dunlin.*"} == 0
          or redis_aof_last_bgrewrite_status{job=~".*dunlin.*"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot write its files"
          description: "See whether the disk is full or read-only. The log has the error."
      # A count from the start of a node is no increase, because its series may be new.
      - alert: DunlinFilesDamaged
        expr: |-
          dunlin_file_awaiting_repair{job=~".*dunlin.*"} == 1
          or increase(dunlin_file_damages_total{job=~".*dunlin.*"}[1h]) > 0
          or (dunlin_file_damages_total{job=~".*dunlin.*"} > 0 and redis_uptime_in_seconds{job=~".*dunlin.*"} < 3600)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has found a damaged file in the last hour, or waits for its repair"
          description: "Run clusterctl check. The node's log names the file. Unless somebody has edited it, suspect the disk."
      - alert: DunlinDataSetAside
        expr: |-
          dunlin_set_aside_copies{job=~".*dunlin.*"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps data that the cluster may lack"
          description: "Run clusterctl set-aside list, and merge or delete each copy."
      - alert: DunlinSetAsideFailing
        expr: |-
          dunlin_set_aside_failed{job=~".*dunlin.*"} == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot set its data aside"
          description: "Run clusterctl check. Free its disk, or delete copies that are no longer needed."
      - alert: DunlinNodeSaturated
        expr: |-
          rate(dunlin_loop_busy_seconds_total{job=~".*dunlin.*"}[5m]) > 0.9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is busy over 90% of the time"
          description: "Look at SLOWLOG, give it a whole core, or add a shard."
      - alert: DunlinClientsNearLimit
        expr: |-
          redis_connected_clients{job=~".*dunlin.*"} / redis_config_maxclients{job=~".*dunlin.*"} > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has over 90% of maxclients"
          description: "Look for leaked connections in CLIENT LIST, or raise maxclients."
      - alert: DunlinConnectionsRefused
        expr: |-
          rate(redis_rejected_connections_total{job=~".*dunlin.*"}[5m]) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses new connections"
          description: "Look for leaked connections in CLIENT LIST, or raise maxclients and the limit of open files."
      - alert: DunlinClientsWaitForMemory
        expr: |-
          dunlin_clients_waiting_for_memory{job=~".*dunlin.*"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Clients of {{ $labels.instance }} keep waiting for memory"
          description: "Look for a large tot-mem in CLIENT LIST, or raise the memory limit."
      - alert: DunlinLoginsFailing
        expr: |-
          rate(redis_acl_access_denied_auth_total{job=~".*dunlin.*"}[5m]) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps getting wrong passwords"
          description: "ACL LOG shows who sends them."
      - alert: DunlinCertificateExpiring
        expr: |-
          dunlin_certificate_expiry_timestamp_seconds{job=~".*dunlin.*"} - time() < 7 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a certificate that expires within 7 days"
          description: "Renew it, and see in the log that the node has read the new one."
      - alert: DunlinBackupFailed
        expr: |-
          (max by (namespace, job) (dunlin_backup_last_failure_timestamp_seconds{job=~".*dunlin.*"}) > 0)
          >= max by (namespace, job) (dunlin_backup_last_success_timestamp_seconds{job=~".*dunlin.*"})
          and min by (namespace, job) (dunlin_backup_max_age_seconds{job=~".*dunlin.*"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last backup of {{ $labels.job }} has failed"
          description: "The output of clusterctl backup names the cause."
      - alert: DunlinBackupOld
        expr: |-
          time() - (max by (namespace, job) (dunlin_backup_last_success_timestamp_seconds{job=~".*dunlin.*"}) > 0)
          > (min by (namespace, job) (dunlin_backup_max_age_seconds{job=~".*dunlin.*"}) > 0)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The last whole backup of {{ $labels.job }} is older than cluster-backup-max-age"
          description: "See why clusterctl backup does not run, or raise that directive."
      - alert: DunlinArchiveLagging
        expr: max by (namespace, job) (dunlin_archive_lag_seconds{job=~".*dunlin.*"}) > 60
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The archive of {{ $labels.job }} lags by more than a minute"
          description: "See that clusterctl archive runs, and read its warnings. If the archive is no longer wanted: clusterctl archive --end."
      - alert: DunlinFollowerFailing
        expr: |-
          max by (namespace, job, follower) (dunlin_reported_errors{job=~".*dunlin.*"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.follower }} follower of {{ $labels.job }} has a lasting error"
          description: "clusterctl check names the cause."
      - alert: DunlinFollowerNotReady
        expr: |-
          dunlin_follower_ready{job=~".*dunlin.*"} == 0
          or up{job=~".*dunlin.*",component=~"archive|standby"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The follower {{ $labels.instance }} does not work"
          description: "Its /ready and its log name the cause, also if it cannot log in to any node."
      - alert: DunlinFollowerCertificateExpiring
        expr: |-
          dunlin_follower_certificate_expiry_timestamp_seconds{job=~".*dunlin.*"} - time() < 7 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The follower {{ $labels.instance }} has a certificate that expires within 7 days"
          description: "Replace its files. The follower reads them again by itself."
      - alert: DunlinArchiveEmpty
        expr: |-
          max by (namespace, job) (dunlin_archive_empty{job=~".*dunlin.*"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The archive of {{ $labels.job }} has no time that can be restored"
          description: "Unless its first base backup is still running, clusterctl check names the cause."
      - alert: DunlinArchiveDamaged
        expr: |-
          max by (namespace, job) (dunlin_archive_damaged{job=~".*dunlin.*"}) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "The archive of {{ $labels.job }} has missing or damaged objects"
          description: "clusterctl check names them. Find out what else changes the store."
      - alert: DunlinRehearsalFailed
        expr: |-
          max by (namespace, job) (dunlin_rehearsal_failed_timestamp_seconds{job=~".*dunlin.*"})
          > max by (namespace, job) (dunlin_rehearsal_passed_timestamp_seconds{job=~".*dunlin.*"})
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The last rehearsal of a restore of {{ $labels.job }} has failed"
          description: "clusterctl check names the cause. Fix it, and run clusterctl rehearse again."
      - alert: DunlinStandbyMissing
        expr: |-
          max by (namespace, job) (dunlin_standby_missing{job=~".*dunlin.*"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "No standby gets the writes of {{ $labels.job }}"
          description: "Start a follower, or rejoin the other cluster. If none is wanted: clusterctl standby end."
      - alert: DunlinStandbyLagging
        expr: max by (namespace, job) (dunlin_standby_lag_seconds{job=~".*dunlin.*"}) > 10
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The standby {{ $labels.job }} lags by more than 10 s"
          description: "A forced promotion would lose those writes. See that clusterctl standby follow runs, and read its warnings."
      - alert: DunlinStandbyIncomplete
        expr: max by (namespace, job) (dunlin_standby_incomplete_slots{job=~".*dunlin.*"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Slots of the standby {{ $labels.job }} lack keys"
          description: "Their copy has not ended. The output of clusterctl standby follow says why."
      - alert: DunlinClusterDemoted
        expr: max by (namespace, job) (dunlin_standby_demoted{job=~".*dunlin.*"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} refuses writes, and follows no other cluster"
          description: "Finish the switchover, or run clusterctl standby rejoin after a forced promotion."
  - name: dunlin-control-plane
    rules:
      - alert: DunlinClusterUnreachable
        expr: |-
          dunlin_controlplane_cluster_reachable{job=~".*dunlin.*"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reaches no node"
          description: "Check the control plane's seeds, password and certificates."
      - alert: DunlinClusterUnhealthy
        expr: |-
          dunlin_controlplane_findings{job=~".*dunlin.*",severity="error"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} finds an error in the cluster"
          description: "The label check names it. Run clusterctl status."
      - alert: DunlinWorkflowStuck
        expr: |-
          dunlin_controlplane_workflow_stalled{job=~".*dunlin.*"} == 1
          or dunlin_controlplane_last_workflow_failed{job=~".*dunlin.*"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a change that failed or makes no progress"
          description: "Run clusterctl status, and read the control plane's log."
      - alert: DunlinControlPlaneFileUnusable
        expr: |-
          dunlin_controlplane_files_unusable{job=~".*dunlin.*"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use a renewed password, token or certificate file"
          description: "It keeps using the old passwords and certificates, and accepts only the valid lines of a token file. Its log names the file."
      - alert: DunlinControlPlaneCertificateExpiring
        expr: |-
          dunlin_controlplane_certificate_expiry_timestamp_seconds{job=~".*dunlin.*"} - time() < 7 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a certificate that expires within 7 days"
          description: "Renew the one that the label use names."

# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`. In each case one alert fires for the instance "bad", and none for "good" or for another job.
rule_files:
  - ../../../../deploy/helm/dunlin/files/alerts.yaml
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="dunlin",instance="bad"}', values: 0+0x20}
      - {series: 'up{job="dunlin",instance="good"}', values: 1+0x20}
      - {series: 'up{job="redis",instance="other"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinDown",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'redis_up{job="dunlin",instance="bad"}', values: 0+0x20}
      - {series: 'redis_up{job="dunlin",instance="good"}', values: 1+0x20}
      - {series: 'redis_up{job="redis",instance="other"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinNodeStalled",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_ready{job="dunlin",instance="bad"}', values: 0+0x20}
      - {series: 'dunlin_ready{job="dunlin",instance="good"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinNodeNotReady",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'redis_cluster_state{job="dunlin",instance="bad"}', values: 0+0x20}
      - {series: 'redis_cluster_state{job="dunlin",instance="good"}', values: 0+0x20}
      - {series: 'redis_cluster_slots_assigned{job="dunlin",instance="bad"}', values: 16384+0x20}
      - {series: 'redis_cluster_slots_assigned{job="dunlin",instance="good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinClusterDown",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'redis_cluster_slots_fail{job="dunlin",instance="bad"}', values: 5461+0x20}
      - {series: 'redis_cluster_slots_fail{job="dunlin",instance="good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinSlotsFailed",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'redis_master_link_up{job="dunlin",instance="bad"}', values: 0+0x20}
      - {series: 'redis_master_link_up{job="dunlin",instance="good"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinReplicaLinkDown",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_replica_diverged{job="dunlin",instance="bad"}', values: 1+0x20}
      - {series: 'dunlin_divergences_total{job="dunlin",instance="recent"}', values: 0+0x10 1+0x9}
      - {series: 'dunlin_replica_diverged{job="dunlin",instance="good"}', values: 0+0x20}
      - {series: 'dunlin_divergences_total{job="dunlin",instance="good"}', values: 3+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="DunlinDataDiverged",instance="bad"}', value: 1}
          - {labels: '{alertname="DunlinDataDiverged",instance="recent"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'dunlin_replica_refusing_primary{job="dunlin",instance="bad"}', values: 1+0x20}
      - {series: 'dunlin_older_primaries_total{job="dunlin",instance="recent"}', values: 0+0x10 1+0x9}
      - {series: 'dunlin_replica_refusing_primary{job="dunlin",instance="good"}', values: 0+0x20}
      - {series: 'dunlin_older_primaries_total{job="dunlin",instance="good"}', values: 3+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="DunlinPrimaryHasOlderData",instance="bad"}', value: 1}
          - {labels: '{alertname="DunlinPrimaryHasOlderData",instance="recent"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'redis_connected_slaves{job="dunlin",instance="bad"}', values: 0+0x20}
      - {series: 'redis_connected_slaves{job="dunlin",instance="good"}', values: 1+0x20}
      - {series: 'dunlin_cluster_owned_slots{job="dunlin",instance="bad"}', values: 8192+0x20}
      - {series: 'dunlin_cluster_owned_slots{job="dunlin",instance="good"}', values: 8192+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinReplicasLost",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_replica_lag_bytes{job="dunlin",instance="bad"}', values: 20000000+0x20}
      - {series: 'dunlin_replica_lag_bytes{job="dunlin",instance="good"}', values: 2000000+0x20}
      - {series: 'redis_master_repl_offset{job="dunlin",instance="bad"}', values: 0+60000000x20}
      - {series: 'redis_master_repl_offset{job="dunlin",instance="good"}', values: 0+60000000x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinReplicaLagging",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_syncs_total{job="dunlin",instance="bad",kind="full"}', values: 0+1x20}
      - {series: 'dunlin_syncs_total{job="dunlin",instance="good",kind="full"}', values: 2+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinFullSyncsRepeat",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{job="dunlin",instance="bad"}', values: 95+0x20}
      - {series: 'redis_memory_used_bytes{job="dunlin",instance="good"}', values: 95+0x20}
      - {series: 'redis_memory_max_bytes{job="dunlin",instance="bad"}', values: 100+0x20}
      - {series: 'redis_memory_max_bytes{job="dunlin",instance="good"}', values: 0+0x20}
      - {series: 'redis_instance_info{job="dunlin",instance="bad",maxmemory_policy="noeviction"}', values: 1+0x20}
      - {series: 'redis_instance_info{job="dunlin",instance="good",maxmemory_policy="noeviction"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinMemoryNearlyFull",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'redis_errors_total{job="dunlin",instance="bad",err="OOM"}', values: 0+5x20}
      - {series: 'redis_errors_total{job="dunlin",instance="good",err="OOM"}', values: 7+0x20}
      - {series: 'redis_errors_total{job="dunlin",instance="bad",err="MOVED"}', values: 0+0x20}
      - {series: 'redis_errors_total{job="dunlin",instance="good",err="MOVED"}', values: 0+5x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinWritesRefused",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'redis_rdb_last_bgsave_status{job="dunlin",instance="bad"}', values: 1+0x20}
      - {series: 'redis_rdb_last_bgsave_status{job="dunlin",instance="good"}', values: 1+0x20}
      - {series: 'redis_aof_last_write_status{job="dunlin",instance="bad"}', values: 0+0x20}
      - {series: 'redis_aof_last_write_status{job="dunlin",instance="good"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinDiskFailing",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_file_damages_total{job="dunlin",instance="bad"}', values: 0+0x10 1+0x10}
      - {series: 'dunlin_file_damages_total{job="dunlin",instance="bad-at-start"}', values: 1+0x20}
      - {series: 'redis_uptime_in_seconds{job="dunlin",instance="bad-at-start"}', values: 5+60x20}
      - {series: 'dunlin_file_awaiting_repair{job="dunlin",instance="bad-and-waiting"}', values: 1+0x20}
      - {series: 'dunlin_file_damages_total{job="dunlin",instance="good"}', values: 1+0x20}
      - {series: 'redis_uptime_in_seconds{job="dunlin",instance="good"}', values: 90000+60x20}
      - {series: 'dunlin_file_awaiting_repair{job="dunlin",instance="good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="DunlinFilesDamaged",instance="bad"}', value: 1}
          - {labels: '{alertname="DunlinFilesDamaged",instance="bad-at-start"}', value: 1}
          - {labels: '{alertname="DunlinFilesDamaged",instance="bad-and-waiting"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'dunlin_set_aside_copies{job="dunlin",instance="bad"}', values: 1+0x20}
      - {series: 'dunlin_set_aside_copies{job="dunlin",instance="good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinDataSetAside",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_set_aside_failed{job="dunlin",instance="bad"}', values: 1+0x20}
      - {series: 'dunlin_set_aside_failed{job="dunlin",instance="good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinSetAsideFailing",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_loop_busy_seconds_total{job="dunlin",instance="bad"}', values: 0+58x20}
      - {series: 'dunlin_loop_busy_seconds_total{job="dunlin",instance="good"}', values: 0+40x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinNodeSaturated",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'redis_connected_clients{job="dunlin",instance="bad"}', values: 95+0x20}
      - {series: 'redis_connected_clients{job="dunlin",instance="good"}', values: 80+0x20}
      - {series: 'redis_config_maxclients{job="dunlin",instance="bad"}', values: 100+0x20}
      - {series: 'redis_config_maxclients{job="dunlin",instance="good"}', values: 100+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinClientsNearLimit",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'redis_acl_access_denied_auth_total{job="dunlin",instance="bad"}', values: 0+60x20}
      - {series: 'redis_acl_access_denied_auth_total{job="dunlin",instance="good"}', values: 0+1x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinLoginsFailing",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_certificate_expiry_timestamp_seconds{job="dunlin",instance="bad"}', values: 86400+0x20}
      - {series: 'dunlin_certificate_expiry_timestamp_seconds{job="dunlin",instance="good"}', values: 2592000+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinCertificateExpiring",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_controlplane_cluster_reachable{job="dunlin",instance="bad"}', values: 0+0x20}
      - {series: 'dunlin_controlplane_cluster_reachable{job="dunlin",instance="good"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinClusterUnreachable",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_controlplane_findings{job="dunlin",instance="bad",severity="error"}', values: 1+0x20}
      - {series: 'dunlin_controlplane_findings{job="dunlin",instance="good",severity="error"}', values: 0+0x20}
      - {series: 'dunlin_controlplane_findings{job="dunlin",instance="bad",severity="info"}', values: 0+0x20}
      - {series: 'dunlin_controlplane_findings{job="dunlin",instance="good",severity="info"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinClusterUnhealthy",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_controlplane_workflow_stalled{job="dunlin",instance="bad"}', values: 0+0x20}
      - {series: 'dunlin_controlplane_workflow_stalled{job="dunlin",instance="good"}', values: 0+0x20}
      - {series: 'dunlin_controlplane_last_workflow_failed{job="dunlin",instance="bad"}', values: 1+0x20}
      - {series: 'dunlin_controlplane_last_workflow_failed{job="dunlin",instance="good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinWorkflowStuck",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_controlplane_files_unusable{job="dunlin",instance="bad"}', values: 1+0x20}
      - {series: 'dunlin_controlplane_files_unusable{job="dunlin",instance="good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinControlPlaneFileUnusable",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_controlplane_certificate_expiry_timestamp_seconds{job="dunlin",instance="bad"}', values: 86400+0x20}
      - {series: 'dunlin_controlplane_certificate_expiry_timestamp_seconds{job="dunlin",instance="good"}', values: 2592000+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinControlPlaneCertificateExpiring",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_durability_stopped{job="dunlin",instance="bad"}', values: 1+0x20}
      - {series: 'dunlin_durability_stopped{job="dunlin",instance="good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinShardStopped",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_durability_in_sync{job="dunlin",instance="bad"}', values: 0+0x20}
      - {series: 'dunlin_durability_lossless{job="dunlin",instance="bad"}', values: 1+0x20}
      - {series: 'dunlin_durability_in_sync{job="dunlin",instance="good"}', values: 0+0x20}
      - {series: 'dunlin_durability_lossless{job="dunlin",instance="good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinInSyncSetIncomplete",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_durability_losses_accepted_total{job="dunlin",instance="bad"}', values: 0+0x10 1+0x10}
      - {series: 'dunlin_durability_losses_accepted_total{job="dunlin",instance="good"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinLossAccepted",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_controlplane_findings{job="dunlin",instance="bad",check="data_lost",severity="warn"}', values: 1+0x20}
      - {series: 'dunlin_controlplane_findings{job="dunlin",instance="good",check="data_lost",severity="info"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinDataLost",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_durability_commit_wait_seconds{job="dunlin",instance="bad"}', values: 0+60x20}
      - {series: 'dunlin_durability_commit_wait_seconds{job="dunlin",instance="good"}', values: 0.1+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinCommitsWaiting",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_cluster_held_slots{job="dunlin",instance="bad"}', values: 5461+0x20}
      - {series: 'dunlin_cluster_held_slots{job="dunlin",instance="good"}', values: 5461+0x10 0+0x10}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinSlotsHeld",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'redis_rejected_connections_total{job="dunlin",instance="bad"}', values: 0+5x20}
      - {series: 'redis_rejected_connections_total{job="dunlin",instance="good"}', values: 7+0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinConnectionsRefused",instance="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_clients_waiting_for_memory{job="dunlin",instance="bad"}', values: 2+0x20}
      - {series: 'dunlin_clients_waiting_for_memory{job="dunlin",instance="good"}', values: 0+0x17 9+0x2}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinClientsWaitForMemory",instance="bad"}', value: 1}]
  # Backups are judged for a whole job, by the node that knows most.
  - interval: 1m
    input_series:
      - {series: 'dunlin_backup_last_success_timestamp_seconds{job="dunlin-bad",instance="a"}', values: 10+0x20}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{job="dunlin-bad",instance="a"}', values: 20+0x20}
      - {series: 'dunlin_backup_max_age_seconds{job="dunlin-bad",instance="a"}', values: 9000+0x20}
      - {series: 'dunlin_backup_last_success_timestamp_seconds{job="dunlin-good",instance="a"}', values: 30+0x20}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{job="dunlin-good",instance="a"}', values: 0+0x20}
      - {series: 'dunlin_backup_max_age_seconds{job="dunlin-good",instance="a"}', values: 9000+0x20}
      - {series: 'dunlin_backup_last_success_timestamp_seconds{job="dunlin-good",instance="missed"}', values: 10+0x20}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{job="dunlin-good",instance="missed"}', values: 20+0x20}
      - {series: 'dunlin_backup_max_age_seconds{job="dunlin-good",instance="missed"}', values: 9000+0x20}
      - {series: 'dunlin_backup_last_success_timestamp_seconds{job="dunlin-never",instance="a"}', values: 0+0x20}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{job="dunlin-never",instance="a"}', values: 20+0x20}
      - {series: 'dunlin_backup_max_age_seconds{job="dunlin-never",instance="a"}', values: 9000+0x20}
      - {series: 'dunlin_backup_last_success_timestamp_seconds{job="dunlin-off",instance="a"}', values: 10+0x20}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{job="dunlin-off",instance="a"}', values: 20+0x20}
      - {series: 'dunlin_backup_max_age_seconds{job="dunlin-off",instance="a"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="DunlinBackupFailed",job="dunlin-bad"}', value: 1}
          - {labels: '{alertname="DunlinBackupFailed",job="dunlin-never"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'dunlin_backup_last_success_timestamp_seconds{job="dunlin-bad",instance="a"}', values: 10+0x20}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{job="dunlin-bad",instance="a"}', values: 0+0x20}
      - {series: 'dunlin_backup_max_age_seconds{job="dunlin-bad",instance="a"}', values: 600+0x20}
      - {series: 'dunlin_backup_last_success_timestamp_seconds{job="dunlin-good",instance="a"}', values: 900+0x20}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{job="dunlin-good",instance="a"}', values: 0+0x20}
      - {series: 'dunlin_backup_max_age_seconds{job="dunlin-good",instance="a"}', values: 600+0x20}
      - {series: 'dunlin_backup_last_success_timestamp_seconds{job="dunlin-good",instance="missed"}', values: 10+0x20}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{job="dunlin-good",instance="missed"}', values: 0+0x20}
      - {series: 'dunlin_backup_max_age_seconds{job="dunlin-good",instance="missed"}', values: 600+0x20}
      - {series: 'dunlin_backup_last_success_timestamp_seconds{job="dunlin-never",instance="a"}', values: 0+0x20}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{job="dunlin-never",instance="a"}', values: 0+0x20}
      - {series: 'dunlin_backup_max_age_seconds{job="dunlin-never",instance="a"}', values: 600+0x20}
      - {series: 'dunlin_backup_last_success_timestamp_seconds{job="dunlin-off",instance="a"}', values: 10+0x20}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{job="dunlin-off",instance="a"}', values: 0+0x20}
      - {series: 'dunlin_backup_max_age_seconds{job="dunlin-off",instance="a"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinBackupOld",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_archive_lag_seconds{job="dunlin-bad",instance="a"}', values: 61+0x20}
      - {series: 'dunlin_archive_lag_seconds{job="dunlin-good",instance="a"}', values: 60+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinArchiveLagging",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_standby_lag_seconds{job="dunlin-bad",instance="a"}', values: 11+0x20}
      - {series: 'dunlin_standby_lag_seconds{job="dunlin-good",instance="a"}', values: 10+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinStandbyLagging",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_standby_incomplete_slots{job="dunlin-bad",instance="a"}', values: 1+0x20}
      - {series: 'dunlin_standby_incomplete_slots{job="dunlin-good",instance="a"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinStandbyIncomplete",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_standby_demoted{job="dunlin-bad",instance="a"}', values: 1+0x20}
      - {series: 'dunlin_standby_demoted{job="dunlin-good",instance="a"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinClusterDemoted",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_reported_errors{job="dunlin-bad"}', values: 1+0x20}
      - {series: 'dunlin_reported_errors{job="dunlin-good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinFollowerFailing",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_follower_ready{job="dunlin-bad"}', values: 0+0x20}
      - {series: 'dunlin_follower_ready{job="dunlin-good"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinFollowerNotReady",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_follower_certificate_expiry_timestamp_seconds{job="dunlin-bad"}', values: 500000+0x20}
      - {series: 'dunlin_follower_certificate_expiry_timestamp_seconds{job="dunlin-good"}', values: 700000+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinFollowerCertificateExpiring",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_archive_empty{job="dunlin-bad"}', values: 1+0x20}
      - {series: 'dunlin_archive_empty{job="dunlin-good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinArchiveEmpty",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_archive_damaged{job="dunlin-bad"}', values: 1+0x20}
      - {series: 'dunlin_archive_damaged{job="dunlin-good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinArchiveDamaged",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_rehearsal_failed_timestamp_seconds{job="dunlin-bad"}', values: 50+0x20}
      - {series: 'dunlin_rehearsal_failed_timestamp_seconds{job="dunlin-good"}', values: 50+0x20}
      - {series: 'dunlin_rehearsal_passed_timestamp_seconds{job="dunlin-bad"}', values: 0+0x20}
      - {series: 'dunlin_rehearsal_passed_timestamp_seconds{job="dunlin-good"}', values: 60+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinRehearsalFailed",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'dunlin_standby_missing{job="dunlin-bad"}', values: 1+0x20}
      - {series: 'dunlin_standby_missing{job="dunlin-good"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinStandbyMissing",job="dunlin-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'up{job="dunlin-bad",component="archive"}', values: 0+0x20}
      - {series: 'up{job="dunlin-good",component="archive"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="DunlinFollowerNotReady",job="dunlin-bad"}', value: 1}]

# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`, beside the rules that ChartMonitoringTest renders: two nodes, a control plane, an archiver and a backup schedule.
rule_files: [rules.yaml]
tests:
  - name: no pod has started
    interval: 1m
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, component, severity) (ALERTS{alertstate="firing",namespace="shop",job="orders-db-dunlin-metrics"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="DunlinPodsAbsent",component="node",severity="critical"}', value: 1}
          - {labels: '{alertname="DunlinPodsAbsent",component="control-plane",severity="critical"}', value: 1}
          - {labels: '{alertname="DunlinPodsAbsent",component="archive",severity="warning"}', value: 1}
  - name: a node goes, and neither a removed shard nor another release makes up for it
    interval: 1m
    input_series:
      - {series: 'up{namespace="shop",job="orders-db-dunlin-metrics",instance="orders-db-dunlin-shard-0-0"}', values: 1+0x40}
      - {series: 'up{namespace="shop",job="orders-db-dunlin-metrics",instance="orders-db-dunlin-shard-0-1"}', values: 1+0x20 stale}
      - {series: 'up{namespace="shop",job="orders-db-dunlin-metrics",instance="orders-db-dunlin-shard-1-0"}', values: 1+0x40}
      - {series: 'up{namespace="other",job="orders-db-dunlin-metrics",instance="orders-db-dunlin-shard-0-1"}', values: 1+0x40}
      - {series: 'up{namespace="shop",job="orders-db-dunlin-metrics",instance="orders-db-dunlin-control-0"}', values: 1+0x40}
      - {series: 'up{namespace="shop",job="orders-db-dunlin-metrics",instance="orders-db-dunlin-archive-x",component="archive"}', values: 1+0x40}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 20m
        exp_samples: []
      - expr: count by (alertname, component) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="DunlinPodsAbsent",component="node"}', value: 1}]
  - name: the backup Job does not run, until it succeeds after 70 minutes
    interval: 1m
    input_series:
      - {series: 'dunlin_backup_last_success_timestamp_seconds{namespace="shop",job="orders-db-dunlin-metrics",instance="a"}', values: 0+0x70 4200+0x10}
      - {series: 'dunlin_backup_last_success_timestamp_seconds{namespace="shop",job="orders-db-dunlin-metrics",instance="missed"}', values: 0+0x80}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{namespace="shop",job="orders-db-dunlin-metrics",instance="a"}', values: 0+0x80}
      - {series: 'dunlin_backup_max_age_seconds{namespace="shop",job="orders-db-dunlin-metrics",instance="a"}', values: 3600+0x80}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing",alertname=~"DunlinBackup.*"}
        eval_time: 59m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"DunlinBackup.*"})
        eval_time: 65m
        exp_samples: [{labels: '{alertname="DunlinBackupNeverSucceeded"}', value: 1}]
      - expr: ALERTS{alertname=~"DunlinBackup.*"}
        eval_time: 80m
        exp_samples: []
  - name: the first backup fails
    interval: 1m
    input_series:
      - {series: 'dunlin_backup_last_success_timestamp_seconds{namespace="shop",job="orders-db-dunlin-metrics",instance="a"}', values: 0+0x10}
      - {series: 'dunlin_backup_last_failure_timestamp_seconds{namespace="shop",job="orders-db-dunlin-metrics",instance="a"}', values: 20+0x10}
      - {series: 'dunlin_backup_max_age_seconds{namespace="shop",job="orders-db-dunlin-metrics",instance="a"}', values: 3600+0x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"DunlinBackup.*"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="DunlinBackupFailed"}', value: 1}]

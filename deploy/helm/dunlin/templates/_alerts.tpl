{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* The name of the Service that Prometheus scrapes, which becomes the label `job`. */}}
{{- define "dunlin.metricsJob" -}}
{{- printf "%s-metrics" (include "dunlin.fullname" .) -}}
{{- end -}}

{{/* The labels of this release's series, which replace those of files/alerts.yaml. */}}
{{- define "dunlin.series" -}}
{{- printf "namespace=%q,job=%q" .Release.Namespace (include "dunlin.metricsJob" .) -}}
{{- end -}}

{{/* A pod without an address is in no endpoint, so it has no series, not even up == 0. Only the values say that it should exist. */}}
{{- define "dunlin.absentAlert" -}}
alert: DunlinPodsAbsent
expr: {{ printf "(count(up{%s,%s}) or vector(0)) < %d" (include "dunlin.series" .root) .pods (int .count) | quote }}
for: 10m
labels:
  severity: {{ .severity }}
  namespace: {{ .root.Release.Namespace | quote }}
  job: {{ include "dunlin.metricsJob" .root }}
  component: {{ .component }}
annotations:
  summary: {{ printf "%s has {{ $value }} of %d %s pods" (include "dunlin.fullname" .root) (int .count) .component | quote }}
  description: "The others are Pending or do not exist. Run kubectl describe on them, or on their StatefulSet or Deployment."
{{- end -}}

{{/* The group of alerts for what the values ask for, and has never started. */}}
{{- define "dunlin.releaseAlerts" -}}
{{- $name := include "dunlin.fullname" . -}}
{{- $shards := until (int .Values.cluster.shards) -}}
{{- $members := until (int (add1 .Values.cluster.replicas)) -}}
{{- /* Pods that stay after a scale-in must not make up for missing ones. */ -}}
{{- $nodes := printf "instance=~\"%s-shard-(%s)-(%s)\"" $name (join "|" $shards) (join "|" $members) -}}
{{- $expected := list (dict "component" "node" "pods" $nodes "count" (mul (len $shards) (len $members)) "severity" "critical") -}}
{{- if .Values.controlPlane.enabled -}}
{{- $pods := printf "instance=\"%s-0\"" (include "dunlin.controlName" .) -}}
{{- $expected = append $expected (dict "component" "control-plane" "pods" $pods "count" 1 "severity" "critical") -}}
{{- end -}}
{{- range $follower, $on := dict "archive" .Values.archive.enabled "standby" .Values.standby.from -}}
{{- if $on -}}
{{- $count := (get $.Values $follower).pods -}}
{{- $expected = append $expected (dict "component" $follower "pods" (printf "component=%q" $follower) "count" $count "severity" "warning") -}}
{{- end -}}
{{- end -}}
name: dunlin-release
rules:
  {{- range $expected }}
  - {{ include "dunlin.absentAlert" (set . "root" $) | fromYaml | toJson }}
  {{- end }}
  {{- if .Values.backup.schedule }}
  {{- /* A Job that never starts, or cannot log in, reports no failure to the nodes. */}}
  - alert: DunlinBackupNeverSucceeded
    expr: |-
      max by (namespace, job) (dunlin_backup_last_success_timestamp_seconds{ {{- include "dunlin.series" . -}} }) == 0
      and min by (namespace, job) (dunlin_backup_max_age_seconds{ {{- include "dunlin.series" . -}} }) > 0
    for: {{ dig "cluster-backup-max-age" 172800 (.Values.cluster.config | default dict) | int }}s
    labels:
      severity: warning
    annotations:
      summary: "{{ $name }} has a backup schedule, but no backup has ever succeeded"
      description: "Run kubectl describe cronjob {{ $name }}-backup, and read the log of its last Job."
  {{- end }}
{{- end -}}

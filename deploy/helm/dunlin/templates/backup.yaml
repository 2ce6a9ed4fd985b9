{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $backup := .Values.backup }}
{{- $store := dict "root" . "claim" $backup.existingClaim "secret" $backup.s3.caSecret }}
{{- if and .Values.restore.backup .Values.import.args }}
{{- fail "restore.backup and import.args would write at the same time: set one of them." }}
{{- end }}
{{- if and .Values.restore.toTime (or .Values.restore.backup .Values.import.args) }}
{{- fail "restore.toTime would write at the same time as restore.backup or import.args: set one of them." }}
{{- end }}
{{- if and (eq (toString $backup.s3.sse) "AES256") $backup.s3.kmsKeyId }}
{{- fail "AES256 uses no KMS key: remove backup.s3.sse or backup.s3.kmsKeyId." }}
{{- end }}
{{- with $backup.serviceAccountAnnotations }}
---
# Not the nodes' account, so that they do not get the role that may read and delete backups.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "dunlin.backupAccount" $ }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "dunlin.labels" $ | nindent 4 }}
    app.kubernetes.io/component: backup
  annotations:
    {{- toYaml . | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
{{- if $backup.schedule }}
{{- $args := list (include "dunlin.backupPlace" .) (printf "--keep=%d" (int $backup.keep)) (printf "--keep-days=%d" (int $backup.keepDays)) (printf "--hold-days=%d" (int $backup.holdDays)) }}
{{- range $flag, $count := dict "daily" $backup.keepDaily "weekly" $backup.keepWeekly "monthly" $backup.keepMonthly }}
{{- if $count }}
{{- $args = append $args (printf "--keep-%s=%d" $flag (int $count)) }}
{{- end }}
{{- end }}
---
{{ include "dunlin.dataCronJob" (merge (dict "command" "backup" "args" $args "schedule" $backup.schedule) $store) }}
{{- end }}
{{- with .Values.restore.backup }}
{{- $from := printf "%s/%s" (include "dunlin.backupPlace" $) . | trimSuffix "/newest" }}
{{- $args := prepend ($.Values.restore.args | default list) $from }}
---
{{ include "dunlin.dataJob" (merge (dict "command" "restore" "args" $args) $store) }}
{{- end }}
{{- if .Values.archive.enabled }}
{{- $archive := .Values.archive }}
{{- $args := list (include "dunlin.archivePlace" .) (printf "--keep-days=%v" $archive.keepDays) (printf "--base-hours=%v" $archive.baseHours) }}
{{- $args = concat $args ($archive.args | default list) }}
{{- $pod := dict "command" "archive" "args" $args "values" $archive "readiness" "ready" }}
---
{{ include "dunlin.dataDeployment" (merge $pod $store) }}
{{- with $archive.rehearsal.schedule }}
{{- $args := prepend ($archive.rehearsal.args | default list) (include "dunlin.archivePlace" $) }}
{{- $pod := dict "command" "rehearse" "component" "rehearsal" "args" $args "schedule" . }}
---
{{ include "dunlin.dataCronJob" (merge $pod $store) }}
{{- end }}
{{- else if .Values.archive.rehearsal.schedule }}
{{- fail "A rehearsal restores the archive: set archive.enabled=true, or remove archive.rehearsal.schedule." }}
{{- end }}
{{- with .Values.restore.toTime }}
{{- $from := include "dunlin.archivePlace" $ }}
{{- with $.Values.restore.archiveDirectory }}
{{- $from = printf "%s/%s" (include "dunlin.backupPlace" $) . }}
{{- end }}
{{- $args := concat (list $from (printf "--to-time=%s" .)) ($.Values.restore.args | default list) }}
---
{{ include "dunlin.dataJob" (merge (dict "command" "restore" "args" $args) $store) }}
{{- end }}
{{- with .Values.import.args }}
---
{{ include "dunlin.dataJob" (dict "root" $ "command" "import" "args" . "claim" $.Values.import.existingClaim "secret" $.Values.import.existingSecret) }}
{{- end }}

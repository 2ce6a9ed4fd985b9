{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $backup := .Values.backup | default dict }}
{{- $caSecret := ($backup.s3).caSecret }}
{{- if and (.Values.restore).backup (.Values.import).args }}
{{- fail "restore.backup and import.args would write at the same time: set one of them." }}
{{- end }}
{{- if and (.Values.restore).toTime (or (.Values.restore).backup (.Values.import).args) }}
{{- fail "restore.toTime would write at the same time as restore.backup or import.args: set one of them." }}
{{- end }}
{{- if and (eq (toString ($backup.s3).sse) "AES256") ($backup.s3).kmsKeyId }}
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
{{- $args := list (include "dunlin.backupPlace" .) (printf "--keep=%d" (dig "keep" 7 $backup | int)) (printf "--keep-days=%d" (int $backup.keepDays)) }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "dunlin.fullname" . }}-backup
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
    app.kubernetes.io/component: backup
spec:
  schedule: {{ $backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A pod that never starts must not hold up all later backups.
      activeDeadlineSeconds: 43200
      template:
        {{- include "dunlin.dataPod" (dict "root" . "command" "backup" "args" $args "claim" $backup.existingClaim "secret" $caSecret) | nindent 8 }}
{{- end }}
{{- with (.Values.restore).backup }}
{{- $from := printf "%s/%s" (include "dunlin.backupPlace" $) . | trimSuffix "/newest" }}
---
{{ include "dunlin.dataJob" (dict "root" $ "command" "restore" "args" (prepend ($.Values.restore.args | default list) $from) "claim" $backup.existingClaim "secret" $caSecret) }}
{{- end }}
{{- if (.Values.archive).enabled }}
{{- $archive := .Values.archive }}
{{- $args := list (printf "%s/archive" (include "dunlin.backupPlace" .)) (printf "--keep-days=%v" ($archive.keepDays | default 7)) (printf "--base-hours=%v" ($archive.baseHours | default 6)) }}
---
{{ include "dunlin.dataDeployment" (dict "root" . "command" "archive" "args" $args "pods" $archive.pods "claim" $backup.existingClaim "secret" $caSecret) }}
{{- end }}
{{- with (.Values.restore).toTime }}
{{- $args := concat (list (printf "%s/archive" (include "dunlin.backupPlace" $)) (printf "--to-time=%s" .)) ($.Values.restore.args | default list) }}
---
{{ include "dunlin.dataJob" (dict "root" $ "command" "restore" "args" $args "claim" $backup.existingClaim "secret" $caSecret) }}
{{- end }}
{{- with (.Values.import).args }}
---
{{ include "dunlin.dataJob" (dict "root" $ "command" "import" "args" . "claim" $.Values.import.existingClaim "secret" $.Values.import.existingSecret) }}
{{- end }}

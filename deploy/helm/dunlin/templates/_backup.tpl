{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* Where backups are kept, as clusterctl's PLACE. */}}
{{- define "dunlin.backupPlace" -}}
{{- $backup := .Values.backup -}}
{{- $s3 := $backup.s3 -}}
{{- if eq (empty $s3.url) (empty $backup.existingClaim) -}}
{{- fail "Backups need one location: set either backup.s3.url or backup.existingClaim." -}}
{{- end -}}
{{- $s3.url | default "/backups" | trimSuffix "/" -}}
{{- end -}}

{{- define "dunlin.archivePlace" -}}
{{- include "dunlin.backupPlace" . }}/{{ .Values.archive.directory | default "archive" -}}
{{- end -}}

{{/* The service account of the pods that back up and restore; empty means that of the nodes. */}}
{{- define "dunlin.backupAccount" -}}
{{- $backup := .Values.backup -}}
{{- if and $backup.serviceAccountName $backup.serviceAccountAnnotations -}}
{{- fail "The chart does not annotate an existing service account: set either backup.serviceAccountName or backup.serviceAccountAnnotations." -}}
{{- else if $backup.serviceAccountAnnotations -}}
{{- include "dunlin.fullname" . }}-backup
{{- else -}}
{{- $backup.serviceAccountName | default "" -}}
{{- end -}}
{{- end -}}

{{/* A node of this release, as clusterctl's option. */}}
{{- define "dunlin.seedArg" -}}
--seed={{ include "dunlin.seedService" . }}.{{ .Release.Namespace }}.svc.{{ .Values.cluster.domain }}:{{ int .Values.port }}
{{- end -}}

{{/*
The pod that runs clusterctl's `command` with `args`. It gets the `claim` as /backups or /files, the `secret` as /etc/peer, and the Secret `link`
as /etc/link. With `noStore`, it has no access to the backups. `options` become the file /etc/options/all, for `kubectl exec`.
`values` has its labels, annotations, affinity and scratch volume; the default is the section `backup`. A follower has
`readiness`, which is the health check that makes its pod ready. A restore or import has its identity in `job`.
With `idle`, the pod runs nothing itself, and waits for `kubectl exec`.
*/}}
{{- define "dunlin.dataPod" -}}
{{- $root := .root -}}
{{- $backup := $root.Values.backup -}}
{{- $imports := eq .command "import" -}}
{{- $noStore := or $imports (.noStore | default false) -}}
{{- $writes := has .command (list "backup" "archive" "standby" "clusterctl") -}}
{{- $s3 := ternary (dict) $backup.s3 $noStore -}}
{{- $resources := $backup.resources -}}
{{- $heapMiB := div (include "dunlin.bytes" $resources.limits.memory | int64) 2097152 -}}
{{- $secrets := dict "root" $root "component" .command -}}
{{- $values := .values | default $backup -}}
{{- $labels := include "dunlin.selector" $root | fromYaml -}}
{{- $_ := set $labels "app.kubernetes.io/component" (.component | default .command) -}}
{{- $annotations := empty .options | ternary (dict) (dict "options" (join "\n" .options)) -}}
{{- $storeKeys := and $s3.url $s3.existingSecret -}}
metadata:
  labels:
    {{- merge $labels ($values.podLabels | default dict) | toYaml | nindent 4 }}
  {{- with merge $annotations ($values.podAnnotations | default dict) }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: {{ .restartPolicy | default "Never" }}
  serviceAccountName: {{ ternary "" (include "dunlin.backupAccount" $root) $noStore | default (include "dunlin.serviceAccountName" $root) }}
  automountServiceAccountToken: false
  {{- if $imports }}
  # SIGTERM ends `import --follow`, which then still has to visit every key.
  terminationGracePeriodSeconds: 3600
  {{- end }}
  {{- include "dunlin.podCommon" $root | nindent 2 }}
  {{- with merge (deepCopy ($values.affinity | default dict)) (include "dunlin.dataAffinity" . | fromYaml) }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: {{ .command }}
      image: {{ include "dunlin.image" $root }}
      imagePullPolicy: {{ $root.Values.image.pullPolicy }}
      command:
        {{- include "dunlin.java" (dict "heapMiB" $heapMiB "options" (list "-XX:+UseSerialGC" "-Xms64m" "-Xmn32m")) | nindent 8 }}
      args:
        {{- if .idle }}
        - dev.dunlin.deploy.Idle
        {{- else }}
        - dev.dunlin.cli.ClusterCtl
        - {{ .command }}
        {{- range .args }}
        - {{ . | quote }}
        {{- end }}
        - {{ include "dunlin.seedArg" $root }}
        - --wait=900
        {{- if .readiness }}
        - --http-port={{ $root.Values.probes.port }}
        - --http-bind=0.0.0.0
        {{- end }}
        {{- if $s3.url }}
        {{- with $s3.addressing }}
        - --s3-addressing={{ . }}
        {{- end }}
        {{- if $writes }}
        {{- with $s3.sse }}
        - "--s3-sse={{ . }}"
        {{- end }}
        {{- with $s3.kmsKeyId }}
        - {{ printf "--s3-kms-key-id=%s" . | quote }}
        {{- end }}
        {{- end }}
        {{- end }}
        {{- with include "dunlin.loginArgs" $root | trim }}
        {{- . | nindent 8 }}
        {{- end }}
        {{- end }}
      {{- with $storeKeys }}
      envFrom:
        - secretRef:
            name: {{ . | quote }}
      {{- end }}
      {{- if or $s3.url .job .idle }}
      env:
      {{- end }}
      {{- if .idle }}
        # For the journal from which an interrupted command resumes.
        - name: XDG_STATE_HOME
          value: /tmp
      {{- end }}
      {{- with .job }}
        # The cluster records it, so that a recreated Job does not load again.
        - name: DUNLIN_JOB
          value: {{ . | quote }}
      {{- end }}
      {{- if $s3.url }}
        - name: AWS_REGION
          value: {{ $s3.region | default "us-east-1" | quote }}
        {{- if $storeKeys }}
        # Kubernetes renews these files, but no variables.
        - name: DUNLIN_S3_CREDENTIALS_DIR
          value: /etc/store
        {{- end }}
        {{- with $s3.endpoint }}
        {{- /* Without keys, STS may be needed, and AWS_ENDPOINT_URL would apply to that too. */}}
        - name: {{ empty $s3.existingSecret | ternary "AWS_ENDPOINT_URL_S3" "AWS_ENDPOINT_URL" }}
          value: {{ . | quote }}
        {{- end }}
        {{- if .secret }}
        - name: AWS_CA_BUNDLE
          value: /etc/peer/ca.crt
        {{- end }}
      {{- end }}
      {{- if .readiness }}
      {{- include "dunlin.followerProbes" . | nindent 6 }}
      {{- end }}
      terminationMessagePolicy: FallbackToLogsOnError
      resources:
        {{- toYaml $resources | nindent 8 }}
      securityContext:
        {{- include "dunlin.containerSecurity" $root | nindent 8 }}
      volumeMounts:
        - name: tmp
          mountPath: /tmp
        {{- with include "dunlin.secretMount" $secrets }}
        {{- . | nindent 8 }}
        {{- end }}
        {{- if .claim }}
        - name: files
          mountPath: {{ ternary "/files" "/backups" $imports }}
          readOnly: {{ not $writes }}
        {{- end }}
        {{- if .secret }}
        - name: peer
          mountPath: /etc/peer
          readOnly: true
        {{- end }}
        {{- if $storeKeys }}
        - name: store
          mountPath: /etc/store
          readOnly: true
        {{- end }}
        {{- if .link }}
        - name: link
          mountPath: /etc/link
          readOnly: true
        {{- end }}
        {{- if .options }}
        - name: options
          mountPath: /etc/options
          readOnly: true
        {{- end }}
  volumes:
    - name: tmp
      {{- include "dunlin.scratchVolume" (merge (dict "root" $root) $values.scratch) | nindent 6 }}
    {{- with include "dunlin.secretVolume" $secrets }}
    {{- . | nindent 4 }}
    {{- end }}
    {{- with .claim }}
    - name: files
      persistentVolumeClaim:
        claimName: {{ . | quote }}
    {{- end }}
    {{- with .secret }}
    - name: peer
      secret:
        secretName: {{ . | quote }}
        defaultMode: 288 # 0440
    {{- end }}
    {{- with $storeKeys }}
    - name: store
      secret:
        secretName: {{ . | quote }}
        defaultMode: 288 # 0440
    {{- end }}
    {{- with .link }}
    - name: link
      secret:
        secretName: {{ . | quote }}
        defaultMode: 288 # 0440
    {{- end }}
    {{- if .options }}
    - name: options
      downwardAPI:
        items: [{path: all, fieldRef: {fieldPath: "metadata.annotations['options']"}}]
    {{- end }}
{{- end -}}

{{/* The kubelet does not count deleted files that are still open, so a size limit on an emptyDir would not hold. */}}
{{- define "dunlin.scratchVolume" -}}
{{- if .size -}}
{{- /* For each shard, a follower stores a snapshot and queues up to 16 GiB of log. */ -}}
{{- $auto := include "dunlin.gibibytes" (mul .root.Values.cluster.shards (add (include "dunlin.maxmemory" .root) (mul 16 1073741824))) -}}
ephemeral:
  volumeClaimTemplate:
    spec:
      accessModes: [ReadWriteOnce]
      {{- with .storageClass }}
      storageClassName: {{ . | quote }}
      {{- end }}
      resources:
        requests:
          storage: {{ eq .size "auto" | ternary $auto .size | quote }}
{{- else if .storageClass -}}
{{- fail "scratch.storageClass has no effect yet: set scratch.size beside it, or remove it." -}}
{{- else -}}
emptyDir: {}
{{- end -}}
{{- end -}}

{{/* The port has the same name as that of the nodes, so the ServiceMonitor finds it too. */}}
{{- define "dunlin.followerProbes" -}}
{{- $probes := .root.Values.probes -}}
ports:
  - name: http
    containerPort: {{ .root.Values.probes.port }}
startupProbe:
  {{- include "dunlin.probe" (dict "check" "live") | nindent 2 }}
  periodSeconds: 1
  timeoutSeconds: {{ $probes.timeoutSeconds }}
  failureThreshold: {{ $probes.startupSecondsMin }}
livenessProbe:
  {{- include "dunlin.probe" (dict "check" "live") | nindent 2 }}
  periodSeconds: {{ $probes.periodSeconds }}
  timeoutSeconds: {{ $probes.timeoutSeconds }}
  failureThreshold: {{ $probes.livenessFailures }}
readinessProbe:
  {{- include "dunlin.probe" (dict "check" .readiness) | nindent 2 }}
  periodSeconds: {{ $probes.readinessPeriodSeconds }}
  timeoutSeconds: {{ $probes.timeoutSeconds }}
  failureThreshold: 2
{{- end -}}

{{/* A CronJob with that pod, which runs at `schedule`. */}}
{{- define "dunlin.dataCronJob" -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "dunlin.fullname" .root }}-{{ .component | default .command }}
  namespace: {{ .root.Release.Namespace }}
  labels:
    {{- include "dunlin.labels" .root | nindent 4 }}
    app.kubernetes.io/component: {{ .component | default .command }}
spec:
  schedule: {{ .schedule | quote }}
  # The controller's own zone may have summer time, which skips an hour and repeats another.
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A pod that never starts must not hold up all later runs.
      activeDeadlineSeconds: 43200
      {{- if .root.Values.backup.scratch.size }}
      # A pod that has ended keeps its scratch volume until it is deleted.
      ttlSecondsAfterFinished: 86400
      {{- end }}
      template:
        {{- include "dunlin.dataPod" . | nindent 8 }}
{{- end -}}

{{/*
A Job with that pod, and its disruption budget. Its name depends on its arguments and its attempt alone, so that no other change of the release
runs it again.

A restore or import refuses to run twice under one identity. That contains the revision which first asked for the Job: a deleted Job and a
rollback get the same identity again, but values that are cleared and set again get a new one.
*/}}
{{- define "dunlin.dataJob" -}}
{{- $loads := has .command (list "restore" "import") -}}
{{- $attempt := ternary (get .root.Values .command) dict $loads | dig "attempt" 1 | int -}}
{{- $hashed := eq $attempt 1 | ternary .args (append .args $attempt) -}}
{{- $name := printf "%s-%s-%s" (include "dunlin.fullname" .root) (.component | default .command) (toJson $hashed | sha256sum | trunc 6) -}}
{{- $pod := . -}}
{{- if $loads -}}
{{- $revision := lookup "v1" "ConfigMap" .root.Release.Namespace $name | default dict | dig "data" "revision" (toString .root.Release.Revision) -}}
{{- $pod = merge (dict "job" (printf "job/%s.%s" $name $revision)) . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .root.Release.Namespace }}
  labels:
    {{- include "dunlin.labels" .root | nindent 4 }}
    app.kubernetes.io/component: {{ .command }}
data:
  revision: {{ quote $revision }}
---
{{ end -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .root.Release.Namespace }}
  labels:
    {{- include "dunlin.labels" .root | nindent 4 }}
    app.kubernetes.io/component: {{ .component | default .command }}
spec:
  # A second attempt would find the keys of the first; a person decides whether they may go.
  backoffLimit: 0
  # Without this, a deleted pod counts as failed at once, even if `import --follow` then finishes with status 0.
  podReplacementPolicy: Failed
  template:
    {{- include "dunlin.dataPod" $pod | nindent 4 }}
{{- if .root.Values.pdb.enabled }}
{{- $component := .component | default .command }}
---
# An eviction would leave a part of the keys.
{{ include "dunlin.budget" (dict "root" .root "name" (printf "%s-%s" (include "dunlin.fullname" .root) $component) "component" $component "job" true) }}
{{- end }}
{{- end -}}

{{/* A Deployment with that pod, for the commands that run until they are stopped. Further pods wait until the working one ends. */}}
{{- define "dunlin.dataDeployment" -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "dunlin.fullname" .root }}-{{ .command }}
  namespace: {{ .root.Release.Namespace }}
  labels:
    {{- include "dunlin.labels" .root | nindent 4 }}
    app.kubernetes.io/component: {{ .command }}
spec:
  replicas: {{ .values.pods | int }}
  {{- if .claim }}
  # A second pod may not get the volume.
  strategy:
    type: Recreate
  {{- else if gt (int .values.pods) 1 }}
  # An additional pod may find no machine without a follower.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  {{- end }}
  selector:
    matchLabels:
      {{- include "dunlin.selector" .root | nindent 6 }}
      app.kubernetes.io/component: {{ .command }}
  template:
    {{- include "dunlin.dataPod" (set . "restartPolicy" "Always") | nindent 4 }}
{{- end -}}

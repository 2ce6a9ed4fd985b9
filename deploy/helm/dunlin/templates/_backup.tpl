{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* Defaults are repeated here: after `helm upgrade --reuse-values` from an older chart these values are missing. */}}

{{/* Where backups are kept, as clusterctl's PLACE. */}}
{{- define "dunlin.backupPlace" -}}
{{- $backup := .Values.backup | default dict -}}
{{- $s3 := $backup.s3 | default dict -}}
{{- if eq (empty $s3.url) (empty $backup.existingClaim) -}}
{{- fail "Backups need one place: set either backup.s3.url or backup.existingClaim." -}}
{{- end -}}
{{- if and $s3.url (not $s3.existingSecret) -}}
{{- fail "backup.s3.url needs credentials: set backup.s3.existingSecret." -}}
{{- end -}}
{{- $s3.url | default "/backups" | trimSuffix "/" -}}
{{- end -}}

{{/* The pod that runs clusterctl's `command` with `args`. It gets the `claim` as /backups or /files, and the `secret` as /etc/peer. */}}
{{- define "dunlin.dataPod" -}}
{{- $root := .root -}}
{{- $backup := $root.Values.backup | default dict -}}
{{- $imports := eq .command "import" -}}
{{- $s3 := ternary (dict) ($backup.s3 | default dict) $imports -}}
{{- $resources := $backup.resources | default (fromYaml "{requests: {cpu: 500m, memory: 256Mi}, limits: {memory: 1Gi}}") -}}
{{- $heapMiB := div (include "dunlin.bytes" $resources.limits.memory | int64) 2097152 -}}
{{- $secrets := dict "root" $root "component" .command -}}
metadata:
  labels:
    {{- include "dunlin.selector" $root | nindent 4 }}
    app.kubernetes.io/component: {{ .command }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "dunlin.serviceAccountName" $root }}
  automountServiceAccountToken: false
  {{- if $imports }}
  # SIGTERM ends `import --follow`, which then still has to visit every key.
  terminationGracePeriodSeconds: 3600
  {{- end }}
  {{- include "dunlin.podCommon" $root | nindent 2 }}
  containers:
    - name: {{ .command }}
      image: {{ include "dunlin.image" $root }}
      imagePullPolicy: {{ $root.Values.image.pullPolicy }}
      command:
        {{- include "dunlin.java" (dict "heapMiB" $heapMiB "options" (list "-XX:+UseSerialGC" "-Xms64m" "-Xmn32m")) | nindent 8 }}
      args:
        - dev.dunlin.cli.ClusterCtl
        - {{ .command }}
        {{- range .args }}
        - {{ . | quote }}
        {{- end }}
        - --seed={{ include "dunlin.fullname" $root }}.{{ $root.Release.Namespace }}.svc.{{ $root.Values.cluster.domain }}:{{ int $root.Values.port }}
        - --wait=900
        {{- with include "dunlin.loginArgs" $root | trim }}
        {{- . | nindent 8 }}
        {{- end }}
      {{- if $s3.url }}
      envFrom:
        - secretRef:
            name: {{ $s3.existingSecret | quote }}
      env:
        - name: AWS_REGION
          value: {{ $s3.region | default "us-east-1" | quote }}
        {{- with $s3.endpoint }}
        - name: AWS_ENDPOINT_URL
          value: {{ . | quote }}
        {{- end }}
        {{- if .secret }}
        - name: AWS_CA_BUNDLE
          value: /etc/peer/ca.crt
        {{- end }}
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
          readOnly: {{ ne .command "backup" }}
        {{- end }}
        {{- if .secret }}
        - name: peer
          mountPath: /etc/peer
          readOnly: true
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: {}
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
{{- end -}}

{{/* A Job with that pod. Its name depends on its arguments alone, so that no other change of the release runs it again. */}}
{{- define "dunlin.dataJob" -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "dunlin.fullname" .root }}-{{ .command }}-{{ toJson .args | sha256sum | trunc 6 }}
  namespace: {{ .root.Release.Namespace }}
  labels:
    {{- include "dunlin.labels" .root | nindent 4 }}
    app.kubernetes.io/component: {{ .command }}
spec:
  # A second attempt would find the keys of the first; a person decides whether they may go.
  backoffLimit: 0
  template:
    {{- include "dunlin.dataPod" . | nindent 4 }}
{{- end -}}

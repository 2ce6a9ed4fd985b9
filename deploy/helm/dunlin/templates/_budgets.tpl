{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/*
A budget that releases one pod of `component` at a time. That holds even for a single pod: a machine that cannot be drained is worse than a gap.

It does not depend on the values' numbers of shards and replicas, because the cluster has others while it grows or shrinks.

With `job`, it keeps the one pod of a Job until that has ended. Kubernetes cannot apply maxUnavailable to a Job.
*/}}
{{- define "dunlin.budget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .name }}
  namespace: {{ .root.Release.Namespace }}
  labels:
    {{- include "dunlin.labels" .root | nindent 4 }}
    app.kubernetes.io/component: {{ .component }}
    {{- with .shard }}
    dunlin.io/shard: {{ . | quote }}
    {{- end }}
  {{- with and .keep (include "dunlin.keep" .root | trim) }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
spec:
  {{- if .job }}
  minAvailable: 1
  {{- else }}
  maxUnavailable: 1
  {{- end }}
  unhealthyPodEvictionPolicy: {{ .policy | default "AlwaysAllow" }}
  selector:
    matchLabels:
      {{- include "dunlin.selector" .root | nindent 6 }}
      app.kubernetes.io/component: {{ .component }}
{{- end -}}

{{/*
The numbers of the shards after the first that may still have a budget of their own, as a JSON list of strings.

A StatefulSet of this chart says that it has none. Removed shards that are still being drained count too; they are numbered without gaps.
Without a Kubernetes to ask, every shard may have one.
*/}}
{{- define "dunlin.shardsWithOldBudget" -}}
{{- $canAsk := include "dunlin.canAsk" . -}}
{{- $found := list -}}
{{- $more := true -}}
{{- range $shard := untilStep 1 500 1 -}}
{{- $wanted := lt $shard (int $.Values.cluster.shards) -}}
{{- if or $wanted $more -}}
{{- $set := lookup "apps/v1" "StatefulSet" $.Release.Namespace (printf "%s-shard-%d" (include "dunlin.fullname" $) $shard) | default dict -}}
{{- $more = not (empty $set) -}}
{{- if or (and $wanted (not $canAsk)) (and $more (not (dig "metadata" "annotations" "dunlin.io/budget" "" $set))) -}}
{{- $found = append $found (toString $shard) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $found -}}
{{- end -}}

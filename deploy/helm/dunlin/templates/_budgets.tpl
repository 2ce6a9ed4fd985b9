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

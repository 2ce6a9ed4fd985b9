{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $name := printf "%s-clusterctl" (include "dunlin.fullname" .) }}
{{- /* In an outage no pod is ready, so the release's Service leads nowhere. */}}
{{- $options := prepend (include "dunlin.loginArgs" . | fromYamlArray) (printf "--seed=%s" (include "dunlin.seeds" .)) }}
{{- $pod := dict "root" . "command" "clusterctl" "idle" true "options" $options "secret" .Values.backup.s3.caSecret }}
{{- $pods := dict "pod" (merge (dict "claim" .Values.backup.existingClaim) $pod) }}
{{- if .Values.backup.existingClaim }}
{{- /* That volume may be on a lost machine. */}}
{{- $_ := set $pods "pod-without-claim" $pod }}
{{- end }}
# A pod for clusterctl, which the user creates when a runbook needs it. In a node's container, clusterctl could get the node killed for lack of memory.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
    app.kubernetes.io/component: clusterctl
data:
  {{- range $key, $spec := $pods }}
  {{- $head := dict "apiVersion" "v1" "kind" "Pod" "metadata" (dict "name" $name "namespace" $.Release.Namespace) }}
  {{ $key }}: |
    {{- merge $head (include "dunlin.dataPod" $spec | fromYaml) | toYaml | nindent 4 }}
  {{- end }}

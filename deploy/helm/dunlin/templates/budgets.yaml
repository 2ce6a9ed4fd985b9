{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- /* No two budgets may select the same pod: Kubernetes would refuse to evict it at all. */ -}}
{{- if .Values.pdb.enabled }}
{{- $fullname := include "dunlin.fullname" . }}
---
# The budget of the nodes of ALL shards. Voters and keepers are spread over the shards, so a budget for each would release too many.
# Its name must stay: Helm keeps this budget, so one with another name would select the same pods.
{{ include "dunlin.budget" (dict "root" . "name" (printf "%s-shard-0" $fullname) "component" "node" "policy" .Values.pdb.unhealthyPodEvictionPolicy "keep" true) }}
{{- if .Values.controlPlane.enabled }}
---
{{ include "dunlin.budget" (dict "root" . "name" (include "dunlin.controlName" .) "component" "control-plane") }}
{{- end }}
{{- if .Values.archive.enabled }}
---
{{ include "dunlin.budget" (dict "root" . "name" (printf "%s-archive" $fullname) "component" "archive") }}
{{- end }}
{{- if .Values.standby.from }}
---
{{ include "dunlin.budget" (dict "root" . "name" (printf "%s-standby" $fullname) "component" "standby") }}
{{- end }}
{{- end }}

{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if include "dunlin.externalType" . }}
{{ include "dunlin.externalService" (dict "root" . "offset" 9) }}
{{- range $shard := until (int .Values.cluster.shards) }}
{{- range $number := until (include "dunlin.podCount" (dict "root" $ "shard" $shard) | int) }}
{{- $pod := printf "%s-shard-%d-%d" (include "dunlin.fullname" $) $shard $number }}
---
{{ include "dunlin.externalService" (dict "root" $ "pod" $pod "shard" $shard "offset" (add (mul $shard 10) $number)) }}
{{- end }}
{{- end }}
{{- end }}

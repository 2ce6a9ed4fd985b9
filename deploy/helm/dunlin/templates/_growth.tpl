{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/*
With --cleanup-on-fail, Helm deletes all that a failed upgrade has created, whatever its resource policy. So the pods that an upgrade adds get
neither slots nor votes until a hook says that it has succeeded (ADR 139).
*/}}

{{/* The names of the pods that this revision adds to `shard` of a running cluster, with commas. That includes those whose Services a cleanup has deleted. */}}
{{- define "dunlin.addedPods" -}}
{{- $pods := list -}}
{{- if include "dunlin.runningPods" (dict "root" .root "shard" 0) | int -}}
{{- $running := include "dunlin.runningShard" . | fromJson -}}
{{- range until (add1 .root.Values.cluster.replicas | int) -}}
{{- $pod := printf "%s-shard-%d-%d" (include "dunlin.fullname" $.root) $.shard . -}}
{{- if or (ge . (int $running.pods)) (and (has $pod $running.added) (not (lookup "v1" "Service" $.root.Release.Namespace $pod))) -}}
{{- $pods = append $pods $pod -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- join "," $pods -}}
{{- end -}}

{{/* "yes" if added pods can wait. With RollingUpdate, `helm --wait` waits until they are ready, which they are only after they have joined. */}}
{{- define "dunlin.delaysJoins" -}}
{{- if and (include "dunlin.controlAccount" .) (ne (include "dunlin.updateStrategy" .) "RollingUpdate") }}yes{{ end -}}
{{- end -}}

{{/* The annotations for the StatefulSet of `shard`. Empty ones are written too, because Helm may not remove those of a failed revision. */}}
{{- define "dunlin.addedPodsAnnotations" -}}
{{- $pods := and (include "dunlin.delaysJoins" .root) (include "dunlin.addedPods" .) -}}
dunlin.io/added-pods: {{ quote $pods }}
dunlin.io/added-in-revision: {{ and $pods .root.Release.Revision | quote }}
{{- end -}}

{{/* persistence.whenDeleted for `shard`. A new shard that cannot wait keeps its volumes until the next upgrade. */}}
{{- define "dunlin.whenDeleted" -}}
{{- $isNew := and (include "dunlin.addedPods" .) (eq (include "dunlin.runningPods" .) "0") -}}
{{- if and $isNew (not (include "dunlin.delaysJoins" .root)) -}}
Retain
{{- else -}}
{{- .root.Values.persistence.whenDeleted -}}
{{- end -}}
{{- end -}}

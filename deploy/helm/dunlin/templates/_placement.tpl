{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/*
The preferences that spread the pods of `shard` and of the whole release over the machines or zones of `key`.

They are no spread constraints: these ignore all machines without a zone, and allow only one selector for each key.

The scheduler places one pod at a time. If two shards take the same two of three machines, one of these gets half of all pods. The last two terms
prevent that within each group of three shards, as long as a shard's pods are placed in the order of their numbers.
*/}}
{{- define "dunlin.spread" -}}
{{- $first := sub .shard (mod .shard 3) -}}
{{- $pod := printf "statefulset.kubernetes.io/pod-name: %s-shard" (include "dunlin.fullname" .root) -}}
{{- $terms := list
  (list 100 (printf "dunlin.io/shard: %q" (toString .shard)))
  (list 30 "app.kubernetes.io/component: node")
  (list 15 (printf "%s-%d-1" $pod (add $first (mod (add .shard 1) 3))))
  (list 30 (printf "%s-%d-1" $pod (add $first (mod (add .shard 2) 3)))) -}}
{{- range $terms }}
- weight: {{ first . }}
  podAffinityTerm:
    topologyKey: {{ $.key }}
    labelSelector:
      matchLabels:
        {{- include "dunlin.selector" $.root | nindent 8 }}
        {{ last . }}
{{- end }}
{{- end -}}

{{/*
The default affinity of dunlin.dataPod. Followers of one kind avoid each other. A Job prefers the archiver's machine if
both use the same claim, because only that machine can mount a ReadWriteOnce volume.
*/}}
{{- define "dunlin.dataAffinity" -}}
{{- $all := .root.Values -}}
{{- if .readiness -}}
{{- $keys := list
  (ne $all.topology.hostAntiAffinity "none" | ternary "kubernetes.io/hostname" "")
  (ne $all.topology.zoneSpread "none" | ternary "topology.kubernetes.io/zone" "") | compact -}}
{{- if and $keys (gt (int .values.pods) 1) -}}
podAntiAffinity:
  {{- include "dunlin.preferences" (dict "root" .root "component" .command "keys" $keys) | nindent 2 }}
{{- end -}}
{{- else if and .claim $all.archive.enabled (eq (toString .claim) (toString $all.backup.existingClaim)) -}}
{{- $keys := list "kubernetes.io/hostname" -}}
podAffinity:
  {{- include "dunlin.preferences" (dict "root" .root "component" "archive" "keys" $keys) | nindent 2 }}
{{- end -}}
{{- end -}}

{{/* A preference about the pods of `component` for each of the topology `keys`. */}}
{{- define "dunlin.preferences" -}}
preferredDuringSchedulingIgnoredDuringExecution:
  {{- range .keys }}
  - weight: 100
    podAffinityTerm:
      topologyKey: {{ . }}
      labelSelector:
        matchLabels:
          {{- include "dunlin.selector" $.root | nindent 10 }}
          app.kubernetes.io/component: {{ $.component }}
  {{- end }}
{{- end -}}

{{/*
How many pods `shard` gets. Pods that end together still count as voters and keepers. So when cluster.replicas is lowered, the pods stay until the
control plane has removed their nodes and shrinks the StatefulSet. If it cannot do that, a step that ends half of the voters is refused.
*/}}
{{- define "dunlin.podCount" -}}
{{- $root := .root -}}
{{- $running := include "dunlin.runningPods" . | int -}}
{{- $wanted := add1 $root.Values.cluster.replicas | int -}}
{{- if include "dunlin.controlAccount" $root -}}
{{- max $running $wanted -}}
{{- else -}}
{{- if le (mul 2 $wanted) $running -}}
{{- $conf := lookup "v1" "ConfigMap" $root.Release.Namespace (include "dunlin.fullname" $root) | default dict | dig "data" "redis.conf" "" -}}
{{- if gt $running 2 -}}
{{- fail (printf "cluster.replicas=%d would end half of the pods or more at once, which can stop the cluster: set cluster.replicas=%d first, and wait until CLUSTER NODES no longer lists the pods that have ended." (sub $wanted 1) (div $running 2)) -}}
{{- else if not (or (include "dunlin.oneShard" $root) (contains "cluster-voters primaries" $conf)) -}}
{{- fail "cluster.replicas=0 would end half of the pods at once, which stops the cluster if replicas vote: set cluster.config.cluster-voters=primaries first, and wait until all nodes have it." -}}
{{- end -}}
{{- end -}}
{{- $wanted -}}
{{- end -}}
{{- end -}}

{{/* "yes" when the scheduler must balance each shard's pods over the machines. Existing pods whose volumes share one could not be scheduled. */}}
{{- define "dunlin.balanced" -}}
{{- if include "dunlin.isAuto" .Values.topology.hostAntiAffinity -}}
{{- include "dunlin.sinceInstall" (dict "root" . "annotation" "dunlin.io/balanced") -}}
{{- else if eq .Values.topology.hostAntiAffinity "balanced" -}}
yes
{{- end -}}
{{- end -}}

{{/* topology.minZones; empty means 1. Existing pods whose volumes share a zone could not be scheduled with more. */}}
{{- define "dunlin.minZones" -}}
{{- if include "dunlin.isAuto" .Values.topology.minZones -}}
{{- include "dunlin.sinceInstall" (dict "root" . "annotation" "dunlin.io/min-zones" "new" 3) -}}
{{- else if gt (int .Values.topology.minZones) 1 -}}
{{- int .Values.topology.minZones -}}
{{- end -}}
{{- end -}}

{{/*
Spreads the pods of `shard` over the machines or zones of `key`. Tainted machines do not count, or an empty one would block the second pod.
While fewer than `minDomains` of them count, each takes only one pod.
*/}}
{{- define "dunlin.spreadConstraint" -}}
- maxSkew: 1
  topologyKey: {{ .key }}
  whenUnsatisfiable: {{ .required | ternary "DoNotSchedule" "ScheduleAnyway" }}
  {{- with and .required .minDomains }}
  minDomains: {{ . }}
  {{- end }}
  nodeTaintsPolicy: Honor
  labelSelector:
    matchLabels:
      {{- include "dunlin.selector" .root | nindent 6 }}
      dunlin.io/shard: {{ .shard | quote }}
{{- end -}}

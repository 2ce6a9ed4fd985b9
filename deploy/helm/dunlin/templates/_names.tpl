{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* The name that every object's name begins with. A pod's name is a DNS label: at most 63 characters with -shard-499-5. */}}
{{- define "dunlin.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride -}}
{{- else -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if contains $name .Release.Name -}}
{{- .Release.Name -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The headless Service that every StatefulSet needs. Each node also has its own Service: see dunlin.nodeHost. */}}
{{- define "dunlin.nodesService" -}}
{{- printf "%s-nodes" (include "dunlin.fullname" .) -}}
{{- end -}}

{{- define "dunlin.controlName" -}}
{{- printf "%s-control" (include "dunlin.fullname" .) -}}
{{- end -}}

{{- define "dunlin.controlHost" -}}
{{- printf "%s.%s.svc.%s" (include "dunlin.controlName" .) .Release.Namespace .Values.cluster.domain -}}
{{- end -}}

{{/* The name of a pod's own Service, which has the pod's name and an address that stays when the pod gets a new one. */}}
{{- define "dunlin.nodeHost" -}}
{{- printf "%s.%s.svc.%s" .pod .root.Release.Namespace .root.Values.cluster.domain -}}
{{- end -}}

{{- define "dunlin.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "dunlin.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* The same port as the nodes', or the next one if gRPC has that. */}}
{{- define "dunlin.controlHttpPort" -}}
{{- $port := .Values.probes.port | int -}}
{{- eq $port (int .Values.controlPlane.port) | ternary (add1 $port) $port -}}
{{- end -}}

{{/* The control plane's service account, or nothing when it gets none: then it forms the cluster, but changes no Kubernetes objects. */}}
{{- define "dunlin.controlAccount" -}}
{{- if and .Values.controlPlane.enabled .Values.controlPlane.kubernetes -}}
{{- if .Values.controlPlane.serviceAccountName -}}
{{- .Values.controlPlane.serviceAccountName -}}
{{- else if .Values.serviceAccount.create -}}
{{- include "dunlin.controlName" . -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Who restarts pods. Ordered is done by the control plane; when it has no service account, Kubernetes does a RollingUpdate instead. */}}
{{- define "dunlin.updateStrategy" -}}
{{- if and (eq .Values.updateStrategy "Ordered") (not (include "dunlin.controlAccount" .)) -}}
RollingUpdate
{{- else -}}
{{- .Values.updateStrategy -}}
{{- end -}}
{{- end -}}

{{- define "dunlin.image" -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- end -}}
{{- end -}}

{{/* The labels that select pods. They must never change, because a StatefulSet's selector cannot. */}}
{{- define "dunlin.selector" -}}
app.kubernetes.io/name: {{ default .Chart.Name .Values.nameOverride }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "dunlin.labels" -}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{ include "dunlin.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/part-of: dunlin
{{- end -}}

{{/* The annotations of objects that stay when the number of shards is lowered: see cluster.keepRemovedShards. Argo CD ignores Helm's when it prunes. */}}
{{- define "dunlin.keep" -}}
{{- if .Values.cluster.keepRemovedShards }}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false
{{- end }}
{{- end -}}

{{/* The annotation of an object that is meant to change after Helm has stored it. Flux's drift correction would undo that at every interval. */}}
{{- define "dunlin.mayDrift" -}}
helm.toolkit.fluxcd.io/driftDetection: disabled
{{- end -}}

{{/* A quantity of memory such as 2Gi, in bytes. */}}
{{- define "dunlin.bytes" -}}
{{- $units := dict "" 1 "k" 1000 "M" 1000000 "G" 1000000000 "T" 1000000000000 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- $number := regexFind "^[0-9]+" . -}}
{{- mul (int64 $number) (int64 (get $units (trimPrefix $number .))) -}}
{{- end -}}

{{- define "dunlin.limitMiB" -}}
{{- div (include "dunlin.bytes" .Values.resources.limits.memory | int64) 1048576 -}}
{{- end -}}

{{/* What the JVM itself takes of a node's limit, as in the node's BudgetRules. */}}
{{- define "dunlin.jvmMiB" -}}
{{- max 88 (min 128 (div (include "dunlin.limitMiB" . | int64) 16)) -}}
{{- end -}}

{{/* The smallest default heap: 256 MiB, or a quarter of a limit below 1 GiB. */}}
{{- define "dunlin.heapMiBMin" -}}
{{- max 64 (min 256 (div (include "dunlin.limitMiB" . | int64) 4)) -}}
{{- end -}}

{{/* The largest maxmemory that fits, by the sum of the node's BudgetRules. MemorySumTest compares the two. */}}
{{- define "dunlin.fittingMiB" -}}
{{- $mib := 1048576 -}}
{{- $limit := mul (include "dunlin.limitMiB" . | int64) $mib -}}
{{- $heap := mul (include "dunlin.heapMiB" . | int64) $mib -}}
{{- $jvm := max (mul 88 $mib) (min (mul 128 $mib) (div $limit 16)) -}}
{{- $reserve := div $limit 32 -}}
{{- $clients := max $reserve (mul 16 $mib) (min (mul 32 $mib) (div $limit 16)) -}}
{{- $left := sub $limit (add $jvm $reserve $clients) -}}
{{- $resident := sub $left (min $heap (max (mul 128 $mib) (div $limit 8))) -}}
{{- div (max 0 (min (sub $left $heap) (sub $resident (max (mul 16 $mib) (div $resident 9))))) $mib -}}
{{- end -}}

{{- define "dunlin.fittingPercent" -}}
{{- div (mul (include "dunlin.fittingMiB" . | int64) 104857600) (include "dunlin.bytes" .Values.resources.limits.memory | int64) -}}
{{- end -}}

{{/* What the limit leaves beside maxmemory and the JVM itself. */}}
{{- define "dunlin.spareMiB" -}}
{{- $limit := include "dunlin.bytes" .Values.resources.limits.memory | int64 -}}
{{- sub (div (sub $limit (include "dunlin.maxmemory" . | int64)) 1048576) (include "dunlin.jvmMiB" . | int64) -}}
{{- end -}}

{{/*
Buffers of connections and replicas, which are outside the heap and maxmemory. They can reach twice this. By default it is 12 % of the limit,
but no more than fits, and at least 64 MiB, or a sixteenth of a limit below 1 GiB.
*/}}
{{- define "dunlin.directMiB" -}}
{{- $limit := include "dunlin.bytes" .Values.resources.limits.memory | int64 -}}
{{- $fitsMiB := div (sub (include "dunlin.spareMiB" . | int64) (.Values.memory.heapMiB | default (include "dunlin.heapMiBMin" . | int64))) 2 -}}
{{- .Values.memory.directMiB | default (max 16 (min 64 (div $limit 16777216)) (min $fitsMiB (max 128 (div (mul $limit 12) 104857600)))) -}}
{{- end -}}

{{/* Without memory.directMiB, buffers borrow what is free of the limit, and the size above gives only the fixed limits. A JSON list. */}}
{{- define "dunlin.memoryOptions" -}}
{{- $limit := include "dunlin.bytes" .Values.resources.limits.memory | int64 -}}
{{- toJson (empty .Values.memory.directMiB | ternary (list "-Ddunlin.defaultDirectMemory" (printf "-Ddunlin.memoryLimit=%dm" (div $limit 1048576))) list) -}}
{{- end -}}

{{/* By default an eighth of the limit, but no more than the buffers leave. */}}
{{- define "dunlin.heapMiB" -}}
{{- $limit := include "dunlin.bytes" .Values.resources.limits.memory | int64 -}}
{{- $leftMiB := sub (include "dunlin.spareMiB" . | int64) (mul 2 (include "dunlin.directMiB" . | int64)) -}}
{{- .Values.memory.heapMiB | default (max (include "dunlin.heapMiBMin" . | int64) (min 8192 $leftMiB (div $limit 8388608))) -}}
{{- end -}}

{{/* "yes" if the chosen sizes fit only while the buffers stay below their maximum. */}}
{{- define "dunlin.mayExceedMemory" -}}
{{- $mostMiB := add (include "dunlin.heapMiB" . | int64) (mul 2 (include "dunlin.directMiB" . | int64)) -}}
{{- if gt $mostMiB (include "dunlin.spareMiB" . | int64) }}yes{{ end -}}
{{- end -}}

{{/* Seconds to hand over and to write everything to disk at 50 MB/s. */}}
{{- define "dunlin.graceSeconds" -}}
{{- .Values.terminationGracePeriodSeconds | default (max 60 (add 30 (div (include "dunlin.maxmemory" . | int64) 50000000))) -}}
{{- end -}}

{{/* A node holds 31 GiB at most. Above that, it would refuse writes before any alert. */}}
{{- define "dunlin.maxmemory" -}}
{{- $limit := include "dunlin.bytes" .Values.resources.limits.memory | int64 -}}
{{- min (div (mul $limit .Values.memory.maxmemoryPercent) 100) (mul 31 1073741824) -}}
{{- end -}}

{{/* A number of bytes as a quantity, rounded up to whole GiB. */}}
{{- define "dunlin.gibibytes" -}}
{{- div (add . 1073741823) 1073741824 }}Gi
{{- end -}}

{{/* "yes" if the nodes' volumes follow maxmemory by default. Other releases keep 8Gi: without lookups, their claim templates would change. */}}
{{- define "dunlin.sizesVolumes" -}}
{{- include "dunlin.sinceInstall" (dict "root" . "annotation" "dunlin.io/sized-volumes") -}}
{{- end -}}

{{/* Three times maxmemory for a node's files, and 5 GB for the writes that wait for a syncing replica. */}}
{{- define "dunlin.neededVolumeSize" -}}
{{- include "dunlin.gibibytes" (add (mul 3 (include "dunlin.maxmemory" .)) 5000000000) -}}
{{- end -}}

{{/* The size of a node's volume. */}}
{{- define "dunlin.volumeSize" -}}
{{- if .Values.persistence.size -}}
{{- .Values.persistence.size -}}
{{- else if include "dunlin.sizesVolumes" . -}}
{{- include "dunlin.neededVolumeSize" . -}}
{{- else -}}
8Gi
{{- end -}}
{{- end -}}

{{/* Every node as HOST:PORT, shard by shard, so that each group of replicas+1 is one shard. */}}
{{- define "dunlin.seeds" -}}
{{- $pods := list -}}
{{- range $shard := until (int .Values.cluster.shards) -}}
{{- range $pod := until (int (add1 $.Values.cluster.replicas)) -}}
{{- $name := printf "%s-shard-%d-%d" (include "dunlin.fullname" $) $shard $pod -}}
{{- $pods = append $pods (printf "%s:%d" (include "dunlin.nodeHost" (dict "root" $ "pod" $name)) (int $.Values.port)) -}}
{{- end -}}
{{- end -}}
{{- join "," $pods -}}
{{- end -}}

{{/* Why a new cluster is async although nobody has chosen that. The control plane decides the same from the nodes. */}}
{{- define "dunlin.whyAsync" -}}
{{- if not .Values.controlPlane.enabled -}}it has no control plane
{{- else if eq (int .Values.cluster.replicas) 0 -}}it has no replicas
{{- else if and (include "dunlin.oneShard" .) (eq (int .Values.cluster.replicas) 1) -}}it has only two nodes
{{- else if not (and .Values.persistence.enabled .Values.persistence.appendonly) -}}it has no append-only file
{{- else if hasPrefix "allkeys-" (toString (get (.Values.cluster.config | default dict) "maxmemory-policy")) -}}its maxmemory-policy makes it a cache
{{- end -}}
{{- end -}}

{{/* Not empty if lossless mode is chosen. The default is stored when a cluster is formed, so that it changes no existing one. */}}
{{- define "dunlin.lossless" -}}
{{- if eq (toString .Values.cluster.durability) "lossless" -}}true{{- end -}}
{{- end -}}

{{/* The control plane's arguments, which say what cluster to form and keep. */}}
{{- define "dunlin.controlArgs" -}}
- dev.dunlin.controlplane.Main
- --listen
- {{ printf "0.0.0.0:%d" (int .Values.controlPlane.port) | quote }}
- --http-listen
- "0.0.0.0:{{ include "dunlin.controlHttpPort" . }}"
{{- if include "dunlin.consolePort" . }}
- --console-listen
- "0.0.0.0:{{ include "dunlin.consolePort" . }}"
- --console-hosts
- {{ include "dunlin.consoleHosts" . | quote }}
{{- end }}
- --log-format
- {{ .Values.logFormat }}
- --data-dir
- /data
- --seeds
- {{ include "dunlin.seeds" . | quote }}
- --ensure-shards
- {{ .Values.cluster.shards | quote }}
- --ensure-replicas
- {{ .Values.cluster.replicas | quote }}
{{- with .Values.cluster.durability }}
- --ensure-durability
- {{ . }}
{{- end }}
{{- if and (include "dunlin.lossless" .) .Values.cluster.minCopies }}
- --ensure-min-copies
- {{ .Values.cluster.minCopies | quote }}
{{- end }}
{{- if include "dunlin.controlAccount" . }}
- --kubernetes
- {{ include "dunlin.fullname" . }}
{{- end }}
{{- include "dunlin.controlSecurityArgs" . }}
{{- end -}}

{{/* The nodes' redis.conf. */}}
{{- define "dunlin.redisConf" -}}
# Written by Helm; the name of each pod, TLS and the files with secrets follow on its command line.
bind * -::*
port {{ .Values.port }}
http-port {{ .Values.probes.port }}
# Where there is a password, the command line turns this on again.
protected-mode no
dir /data
maxmemory {{ include "dunlin.maxmemory" . }}
# Without any persistence, the dump of a full sync would bring back deleted keys.
rdb-del-sync-files yes
appendonly {{ ternary "yes" "no" (and .Values.persistence.enabled (default false .Values.persistence.appendonly)) }}
{{- if and (include "dunlin.lossless" .) (not (hasKey (.Values.cluster.config | default dict) "appendfsync")) }}
appendfsync always
{{- end }}
cluster-enabled yes
{{- if include "dunlin.hasDatabases" . }}
cluster-databases {{ (.Values.cluster.config).databases | default 16 }}
{{- end }}
cluster-config-file nodes.conf
cluster-node-timeout {{ .Values.cluster.nodeTimeoutMs }}
{{- if and (eq (include "dunlin.updateStrategy" .) "RollingUpdate") (eq (int .Values.cluster.replicas) 1) (not (hasKey (.Values.cluster.config | default dict) "cluster-voters")) }}
# Kubernetes restarts one pod of each shard at once, which would be half of the voters if replicas voted.
cluster-voters primaries
{{- end }}
# Addresses are those of Services, so they stay, and no client waits for DNS.
cluster-preferred-endpoint-type ip
# A shard is a StatefulSet: its replicas stay with it.
cluster-allow-replica-migration no
# A primary whose pod is to end hands its slots to a replica first.
auto-failover-on-shutdown yes
{{- if eq .Values.logFormat "json" }}
log-format json
log-timestamp-format iso8601
{{- end }}
{{- include "dunlin.directives" (dict "root" . "secret" false) }}
{{- end -}}

{{- define "dunlin.choosesRequireRole" -}}
{{- $isDirective := hasKey (.Values.cluster.config | default dict) "standby-require-role" -}}
{{- if and (include "dunlin.isAuto" .Values.standby.requireRole) (not $isDirective) }}yes{{ end -}}
{{- end -}}

{{/* "yes" for standby.requireRole. In an existing release that has never reached its partner, it would stop the writes to an empty shard. */}}
{{- define "dunlin.requiresRole" -}}
{{- if include "dunlin.choosesRequireRole" . -}}
{{- include "dunlin.sinceInstall" (dict "root" . "annotation" "dunlin.io/require-role") -}}
{{- else if eq (toString .Values.standby.requireRole) "true" -}}
yes
{{- end -}}
{{- end -}}

{{/* The arguments of a node; Kubernetes replaces $(NAME). */}}
{{- define "dunlin.nodeArgs" -}}
- dev.dunlin.node.Main
- /etc/dunlin/redis.conf
- --cluster-announce-hostname
- {{ include "dunlin.nodeHost" (dict "root" . "pod" "$(POD_NAME)") | quote }}
# The node looks up the address of this name when it starts.
- --cluster-announce-ip
- {{ include "dunlin.nodeHost" (dict "root" . "pod" "$(POD_NAME)") | quote }}
- --cluster-announce-location
- $(POD_ZONE)/$(POD_MACHINE)
{{- if .Values.standby.from }}
- --standby-ask-partner
- "yes"
{{- if include "dunlin.requiresRole" . }}
- --standby-require-role
- "yes"
{{- end }}
{{- if kindIs "bool" .Values.standby.remoteDemotion }}
- --standby-remote-demotion
- {{ ternary "yes" "no" .Values.standby.remoteDemotion | quote }}
{{- end }}
{{- end }}
{{- with include "dunlin.activePort" . }}
- --http-active-port
- {{ . | quote }}
{{- end }}
{{- include "dunlin.nodeSecurityArgs" . }}
{{- end -}}

{{/* The image's entrypoint with the JVM options of this container. */}}
{{- define "dunlin.java" -}}
- /opt/java/bin/java
- "@/opt/dunlin/java.options"
- {{ printf "-Xmx%dm" (int .heapMiB) }}
{{- with .directMiB }}
- {{ printf "-XX:MaxDirectMemorySize=%dm" (int .) }}
{{- end }}
{{- range .options }}
- {{ . | quote }}
{{- end }}
{{- end -}}

{{/* Asks a pod over HTTP whether it is live or ready. */}}
{{- define "dunlin.probe" -}}
httpGet:
  path: /{{ .check }}
  port: http
{{- end -}}

{{- define "dunlin.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end -}}

{{- define "dunlin.podSecurity" -}}
runAsNonRoot: true
{{- if ne (toString .Values.userId) "assigned" }}
{{- $id := int64 .Values.userId }}
runAsUser: {{ $id }}
runAsGroup: {{ $id }}
fsGroup: {{ $id }}
{{- end }}
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end -}}

{{/* What all pods have in common besides containers. */}}
{{- define "dunlin.podCommon" -}}
enableServiceLinks: false
securityContext:
  {{- include "dunlin.podSecurity" . | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

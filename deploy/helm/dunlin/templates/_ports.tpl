{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* The ports of a one-shard cluster, and those for clients outside Kubernetes. */}}

{{- define "dunlin.oneShard" -}}
{{- if eq (int .Values.cluster.shards) 1 }}yes{{ end -}}
{{- end -}}

{{/* The port that serves only /active; empty if there is none. */}}
{{- define "dunlin.activePort" -}}
{{- if .Values.activeCheck.enabled }}{{ .Values.activeCheck.port | int }}{{ end -}}
{{- end -}}

{{/* NodePort or LoadBalancer; empty without access from outside. */}}
{{- define "dunlin.externalType" -}}
{{- if .Values.external.enabled }}{{ .Values.external.type }}{{ end -}}
{{- end -}}

{{/* Kubernetes's default policy replaces the client's address, which networkPolicy.external must see. */}}
{{- define "dunlin.trafficPolicy" -}}
{{- $filters := and .Values.networkPolicy.enabled .Values.networkPolicy.external -}}
{{- .Values.external.trafficPolicy | default (empty $filters | ternary "" "Local") -}}
{{- end -}}

{{/* Where cluster clients start. The release's own Service will not do for one shard, because a primary port looks standalone. */}}
{{- define "dunlin.seedService" -}}
{{- include (include "dunlin.oneShard" . | empty | ternary "dunlin.fullname" "dunlin.nodesService") . -}}
{{- end -}}

{{/* "yes" if Services lead to the nodes from outside Kubernetes. */}}
{{- define "dunlin.isExposed" -}}
{{- if or .Values.external.enabled (has .Values.service.type (list "NodePort" "LoadBalancer")) }}yes{{ end -}}
{{- end -}}

{{- define "dunlin.choosesStandalonePort" -}}
{{- $isDirective := pick (.Values.cluster.config | default dict) "standalone-port" "tls-standalone-port" -}}
{{- if and (include "dunlin.isAuto" .Values.sentinel.standalonePort) (not $isDirective) }}yes{{ end -}}
{{- end -}}

{{/* The port to which Sentinels send clients; empty if there is none. An existing release's clients would have to be restarted for it. */}}
{{- define "dunlin.standalonePort" -}}
{{- if include "dunlin.choosesStandalonePort" . -}}
{{- include "dunlin.sinceInstall" (dict "root" . "annotation" "dunlin.io/standalone-port" "new" (add .Values.port 4)) -}}
{{- else -}}
{{- int .Values.sentinel.standalonePort | default "" -}}
{{- end -}}
{{- end -}}

{{/* A node's further ports by name, as JSON. The directive of each is NAME-port. */}}
{{- define "dunlin.furtherPorts" -}}
{{- $ports := dict -}}
{{- if include "dunlin.oneShard" . -}}
{{- $_ := set $ports "primary" (add1 .Values.port) -}}
{{- $_ = set $ports "replica" (add .Values.port 3) -}}
{{- $_ = set $ports "sentinel" (int .Values.sentinel.port) -}}
{{- with include "dunlin.standalonePort" . -}}
{{- $_ = set $ports "standalone" (int .) -}}
{{- end -}}
{{- end -}}
{{- if include "dunlin.externalType" . -}}
{{- $_ := set $ports "external" (add .Values.port 2) -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{/* For the ports of a NetworkPolicy's rule: that of Istio's tunnel, through which all traffic within the mesh arrives. */}}
{{- define "dunlin.tunnelPort" -}}
{{- if .Values.networkPolicy.istioAmbient -}}
- protocol: TCP
  port: 15008
{{- end -}}
{{- end -}}

{{/* The arguments for these ports of a pod of `shard`. */}}
{{- define "dunlin.portArgs" -}}
{{- with .root }}
{{- range $name, $port := include "dunlin.furtherPorts" . | fromJson }}
- --{{ if $.root.Values.tls.enabled }}tls-{{ end }}{{ $name }}-port
- {{ int $port | quote }}
{{- end }}
{{- if and (include "dunlin.oneShard" .) (ge (int .Values.cluster.replicas) 2) }}
- --cluster-voters
- all
{{- end }}
{{- if eq (include "dunlin.externalType" .) "NodePort" }}
# Kubernetes cannot add numbers, so the pod's index is the last digit of its port.
- --cluster-announce-external
- "{{ .Values.external.host | default "$(MACHINE_IP)" }}:{{ add (div (int .Values.external.nodePortBase) 10) $.shard }}$(POD_INDEX)"
{{- else if include "dunlin.externalType" . }}
- --cluster-announce-external
- "$(POD_NAME).{{ .Values.external.domain }}:{{ .Values.port }}"
{{- end }}
{{- end }}
{{- end -}}

{{/*
"yes" if the release has one shard or has grown from one. Its nodes keep their numbered databases, which may hold keys.
The answer is kept, so that Kubernetes is not asked again for each shard.
*/}}
{{- define "dunlin.hasDatabases" -}}
{{- if not (hasKey . "dunlinDatabases") -}}
{{- $running := lookup "v1" "ConfigMap" .Release.Namespace (include "dunlin.fullname" .) | default dict -}}
{{- $_ := set . "dunlinDatabases" (or (include "dunlin.oneShard" .) (dig "metadata" "annotations" "dunlin.io/databases" "" $running)) -}}
{{- end -}}
{{- if .dunlinDatabases }}yes{{ end -}}
{{- end -}}

{{/* A Service for clients outside: that of the pod `pod` of `shard`, or without these, the one at which clients start. */}}
{{- define "dunlin.externalService" -}}
{{- $root := .root -}}
{{- $type := include "dunlin.externalType" $root -}}
{{- $name := .pod | default (include "dunlin.fullname" $root) -}}
{{- $annotations := deepCopy ($root.Values.external.annotations | default dict) -}}
{{- if eq $type "LoadBalancer" -}}
{{- /* ExternalDNS reads the first before 0.22, and the second since. */ -}}
{{- range list "external-dns.alpha.kubernetes.io/hostname" "external-dns.kubernetes.io/hostname" -}}
{{- $_ := set $annotations . (printf "%s.%s" $name $root.Values.external.domain) -}}
{{- end -}}
{{- end -}}
{{- if .pod -}}
{{- $annotations = merge $annotations (include "dunlin.keep" $root | fromYaml) -}}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-external
  namespace: {{ $root.Release.Namespace }}
  labels:
    {{- include "dunlin.labels" $root | nindent 4 }}
    {{- if .pod }}
    dunlin.io/shard: {{ .shard | quote }}
    {{- end }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $type }}
  {{- with include "dunlin.trafficPolicy" $root }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- if and (eq $type "LoadBalancer") $root.Values.external.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson $root.Values.external.sourceRanges }}
  {{- end }}
  publishNotReadyAddresses: {{ not (empty .pod) }}
  selector:
    {{- include "dunlin.selector" $root | nindent 4 }}
    app.kubernetes.io/component: node
    {{- with .pod }}
    statefulset.kubernetes.io/pod-name: {{ . }}
    {{- end }}
  ports:
    - name: redis
      port: {{ $root.Values.port }}
      targetPort: external
      {{- if eq $type "NodePort" }}
      nodePort: {{ add (int $root.Values.external.nodePortBase) .offset }}
      {{- end }}
{{- end -}}

{{- define "dunlin.validatePorts" -}}
{{- if include "dunlin.oneShard" . -}}
{{- if and (eq (int .Values.cluster.replicas) 1) (not .Values.cluster.acceptNoFailover) -}}
{{- fail "Two nodes cannot fail over, because one node alone is no majority: set cluster.replicas=2, or cluster.acceptNoFailover=true." -}}
{{- end -}}
{{- if and (lt (int .Values.cluster.replicas) 2) (include "dunlin.lossless" .) -}}
{{- fail "cluster.durability=lossless needs 3 nodes as keepers: set cluster.replicas=2." -}}
{{- end -}}
{{- end -}}
{{- $used := list (int .Values.port) (int (add .Values.port 10000)) (int .Values.probes.port) -}}
{{- range $name, $port := include "dunlin.furtherPorts" . | fromJson -}}
{{- if has (int $port) $used -}}
{{- fail (printf "The %s port %d has another use: change port, probes.port, sentinel.port or sentinel.standalonePort." $name (int $port)) -}}
{{- end -}}
{{- $used = append $used (int $port) -}}
{{- end -}}
{{- if has (include "dunlin.activePort" . | int) $used -}}
{{- fail (printf "The port %s has another use: change activeCheck.port." (include "dunlin.activePort" .)) -}}
{{- end -}}
{{- $type := include "dunlin.externalType" . -}}
{{- if and (eq $type "LoadBalancer") (not .Values.external.domain) -}}
{{- fail "external.type=LoadBalancer needs names that nodes can announce: set external.domain." -}}
{{- end -}}
{{- if and (eq $type "NodePort") .Values.external.sourceRanges -}}
{{- fail "Only load balancers obey external.sourceRanges: set external.type=LoadBalancer, or move the ranges to networkPolicy.external." -}}
{{- end -}}
{{- if and (eq $type "NodePort") .Values.tls.enabled (not .Values.external.host) -}}
{{- fail "With TLS, clients outside need a name that is in the certificate: set external.host." -}}
{{- end -}}
{{- end -}}

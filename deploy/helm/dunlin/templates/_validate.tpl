{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* Checks what a schema cannot express. Each error message says what to change. */}}
{{- define "dunlin.validate" -}}
{{- with include "dunlin.tooOldRelease" . -}}
{{- fail (printf "The release %s runs Dunlin %s, but a rolling upgrade must start from 1.3.0 or later. Upgrade to the chart and the image of 1.3.0 first, wait until all pods have restarted with that image, and then repeat this command." $.Release.Name .) -}}
{{- end -}}
{{- $config := .Values.cluster.config | default dict -}}
{{- range $directive, $value := dict "port" "port" "http-port" "probes.port" "cluster-node-timeout" "cluster.nodeTimeoutMs" "appendonly" "persistence.appendonly" "maxmemory" "resources.limits.memory or memory.maxmemoryPercent" -}}
{{- if hasKey $config $directive -}}
{{- fail (printf "The chart sets %s itself: remove cluster.config.%s, and set %s instead." $directive $directive $value) -}}
{{- end -}}
{{- end -}}
{{- range $directive, $_ := pick $config "bind" "dir" "cluster-enabled" "cluster-config-file" "cluster-announce-hostname" "cluster-announce-ip" "cluster-preferred-endpoint-type" -}}
{{- fail (printf "The chart sets %s itself: remove cluster.config.%s." $directive $directive) -}}
{{- end -}}
{{- $fullname := include "dunlin.fullname" . -}}
{{- if gt (len $fullname) 40 -}}
{{- fail (printf "The name %q is longer than 40 characters, which leaves no room for the pods' numbers: set fullnameOverride." $fullname) -}}
{{- end -}}
{{- $limit := include "dunlin.bytes" .Values.resources.limits.memory | int64 -}}
{{- $needed := add (include "dunlin.maxmemory" . | int64) (mul (include "dunlin.heapMiB" . | int64) 1048576) (mul (include "dunlin.directMiB" . | int64) 1048576) (mul (include "dunlin.jvmMiB" . | int64) 1048576) -}}
{{- if gt $needed $limit -}}
{{- fail (printf "resources.limits.memory of %s does not hold maxmemory, the Java heap, %s MiB for buffers and %s MiB for the JVM itself (%d of %d bytes): raise the limit, or lower memory.maxmemoryPercent or memory.heapMiB. At most %s percent fit beside this heap." .Values.resources.limits.memory (include "dunlin.directMiB" .) (include "dunlin.jvmMiB" .) $needed $limit (include "dunlin.fittingPercent" .)) -}}
{{- end -}}
{{- if .Values.controlPlane.enabled -}}
{{- $controlLimit := include "dunlin.bytes" .Values.controlPlane.resources.limits.memory | int64 -}}
{{- if gt (add (mul (int64 .Values.controlPlane.heapMiB) 1048576) (mul 128 1048576)) $controlLimit -}}
{{- fail "controlPlane.resources.limits.memory does not hold controlPlane.heapMiB and 128 MiB for the JVM itself." -}}
{{- end -}}
{{- end -}}
{{- if and .Values.cluster.durability (not .Values.controlPlane.enabled) -}}
{{- fail "cluster.durability is set by the control plane: set controlPlane.enabled=true, or leave it empty." -}}
{{- end -}}
{{- $copies := .Values.cluster.minCopies | default 1 | int -}}
{{- if include "dunlin.lossless" . -}}
{{- if not (and .Values.persistence.enabled .Values.persistence.appendonly) -}}
{{- fail "cluster.durability=lossless needs the append-only file: set persistence.enabled=true and persistence.appendonly=true." -}}
{{- end -}}
{{- if gt $copies (int (add1 .Values.cluster.replicas)) -}}
{{- fail "cluster.minCopies is more than the nodes of a shard, so every write would be refused: lower it, or raise cluster.replicas." -}}
{{- end -}}
{{- else if and (gt $copies 1) (not .Values.cluster.durability) -}}
{{- fail "cluster.minCopies has no effect yet: set cluster.durability=lossless, or remove it." -}}
{{- end -}}
{{- $http := .Values.probes.port | int -}}
{{- if or (eq $http (int .Values.port)) (eq $http (int (add .Values.port 10000))) -}}
{{- fail (printf "probes.port of %d is the port of clients or, 10,000 above it, of the cluster bus: choose another one." $http) -}}
{{- end -}}
{{- if gt (len (include "dunlin.seeds" .)) 120000 -}}
{{- fail "So many pods with such long names do not fit into one command line: shorten fullnameOverride or the namespace." -}}
{{- end -}}
{{- end -}}

{{- define "dunlin.validateSecurity" -}}
{{- $auth := .Values.auth -}}
{{- $tls := .Values.tls -}}
{{- $config := .Values.cluster.config | default dict -}}
{{- if include "dunlin.auth" . -}}
{{- range $directive, $_ := pick $config "requirepass" "requirepass-file" "masterauth" "primaryauth" "masterauth-file" "cluster-bus-secret-file" -}}
{{- fail (printf "cluster.config.%s conflicts with the Secret %s: remove it, or set auth.enabled=false." $directive (include "dunlin.authSecret" $)) -}}
{{- end -}}
{{- if and $auth.usersSecret (pick $config "user" "aclfile") -}}
{{- fail "auth.usersSecret must hold all users: remove user and aclfile from cluster.config." -}}
{{- end -}}
{{- else if or $auth.existingSecret $auth.usersSecret -}}
{{- fail "auth.enabled=false lets everybody in: remove it, or remove auth.existingSecret and auth.usersSecret." -}}
{{- end -}}
{{- $issuer := $tls.certManager.issuerRef -}}
{{- if $tls.enabled -}}
{{- if and $tls.existingSecret $issuer -}}
{{- fail "tls.enabled needs one source of certificates: set either tls.existingSecret or tls.certManager.issuerRef." -}}
{{- end -}}
{{- with and (include "dunlin.generatesCertificate" .) (include "dunlin.whyOwnCertificate" .) -}}
{{- fail (printf "The chart cannot generate the certificate, because %s: set either tls.existingSecret or tls.certManager.issuerRef." .) -}}
{{- end -}}
{{- range $directive, $_ := pick $config "tls-port" "tls-cluster" "tls-replication" "tls-cert-file" "tls-key-file" "tls-ca-cert-file" "tls-auth-clients" "tls-auto-reload-interval" -}}
{{- fail (printf "cluster.config.%s follows from the values under tls: remove it." $directive) -}}
{{- end -}}
{{- else if or $tls.existingSecret $tls.caSecret $issuer (ne $tls.clientCertificates "none") -}}
{{- fail "The values under tls have no effect yet: set tls.enabled=true, or remove them." -}}
{{- end -}}
{{- end -}}

{{/* Why a certificate that is generated once will not do; empty if it will. A second CA would cut restarted nodes off from the others. */}}
{{- define "dunlin.whyOwnCertificate" -}}
{{- $secret := lookup "v1" "Secret" .Release.Namespace (include "dunlin.tlsSecret" .) -}}
{{- $hasOne := or $secret (contains "tls" (include "dunlin.runningSecurity" .)) -}}
{{- if and $hasOne (not (dig "metadata" "annotations" "dunlin.io/generated" "" $secret)) -}}the release already has another one
{{- else if or .Values.tls.caSecret (ne .Values.tls.clientCertificates "none") -}}tls.caSecret and tls.clientCertificates need a CA of your own
{{- else if .Values.external.enabled -}}it could not be reissued when the external names change
{{- end -}}
{{- end -}}

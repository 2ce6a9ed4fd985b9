{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* What the chart has to ask Kubernetes for. `helm template` does not ask: see dunlin.validateChoices. */}}

{{/* The size in a StatefulSet's claim template. An existing one keeps its size, because Kubernetes does not allow it to change. */}}
{{- define "dunlin.templateSize" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .root.Release.Namespace .set | default dict -}}
{{- $templates := dig "spec" "volumeClaimTemplates" list $set -}}
{{- if $templates -}}
{{- (first $templates).spec.resources.requests.storage -}}
{{- else -}}
{{- .size -}}
{{- end -}}
{{- end -}}

{{/*
The control plane's podManagementPolicy; empty means Kubernetes's default, OrderedReady, which never replaces a pod that cannot start.
The field cannot change. So Parallel is only for a StatefulSet that has it, or that is known not to exist yet.
*/}}
{{- define "dunlin.controlPodPolicy" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "dunlin.controlName" .) -}}
{{- if $set -}}
{{- if eq (dig "spec" "podManagementPolicy" "" $set) "Parallel" }}Parallel{{ end -}}
{{- else if .Values.controlPlane.podManagementPolicy -}}
{{- .Values.controlPlane.podManagementPolicy -}}
{{- else if include "dunlin.canAsk" . -}}
Parallel
{{- end -}}
{{- end -}}

{{/*
A default that suits only a new release: `new` ("yes" if it is not given) for such a release, and later what its ConfigMap records in `annotation`.
It is empty for all others. The answer is kept, so that Kubernetes is not asked again for each shard.
*/}}
{{- define "dunlin.sinceInstall" -}}
{{- $root := .root -}}
{{- if not (hasKey $root .annotation) -}}
{{- $name := include "dunlin.fullname" $root -}}
{{- $value := "" -}}
{{- with lookup "v1" "ConfigMap" $root.Release.Namespace $name -}}
{{- $value = dig "metadata" "annotations" $.annotation "" . -}}
{{- else -}}
{{- if and (include "dunlin.canAsk" $root) (not (lookup "v1" "PersistentVolumeClaim" $root.Release.Namespace (printf "data-%s-shard-0-0" $name))) -}}
{{- $value = .new | default "yes" -}}
{{- end -}}
{{- end -}}
{{- $_ := set $root .annotation $value -}}
{{- end -}}
{{- get $root .annotation -}}
{{- end -}}

{{/* "yes" if this value is left to the chart. After --reuse-values, a value that the earlier chart did not have is missing. */}}
{{- define "dunlin.isAuto" -}}
{{- if or (kindIs "invalid" .) (eq (toString .) "auto") }}yes{{ end -}}
{{- end -}}

{{/* The number of `pods` and the `added` ones of the StatefulSet that `shard` has now, as JSON. The answer is kept. */}}
{{- define "dunlin.runningShard" -}}
{{- $name := printf "%s-shard-%d" (include "dunlin.fullname" .root) .shard -}}
{{- if not (hasKey .root $name) -}}
{{- $set := lookup "apps/v1" "StatefulSet" .root.Release.Namespace $name | default dict -}}
{{- $added := dig "metadata" "annotations" "dunlin.io/added-pods" "" $set | splitList "," -}}
{{- $_ := set .root $name (dict "pods" (dig "spec" "replicas" 0 $set) "added" $added | toJson) -}}
{{- end -}}
{{- get .root $name -}}
{{- end -}}

{{/* How many pods `shard` has now; 0 if it does not exist. */}}
{{- define "dunlin.runningPods" -}}
{{- (include "dunlin.runningShard" . | fromJson).pods | int -}}
{{- end -}}

{{/* "yes" when a node has a volume claim that is smaller than it should be. */}}
{{- define "dunlin.smallVolumes" -}}
{{- $wanted := include "dunlin.bytes" (include "dunlin.volumeSize" .) | int64 -}}
{{- $small := "" -}}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "" | default dict).items -}}
{{- $labels := .metadata.labels | default dict -}}
{{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (hasKey $labels "dunlin.io/shard") -}}
{{- if lt (include "dunlin.bytes" .spec.resources.requests.storage | int64) $wanted -}}
{{- $small = "yes" -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $small -}}
{{- end -}}

{{/* "yes" when there is a Kubernetes to ask: even an empty list is an answer. */}}
{{- define "dunlin.canAsk" -}}
{{- if lookup "v1" "ConfigMap" .Release.Namespace "" }}yes{{ end -}}
{{- end -}}

{{/* dunlin.security of the cluster that exists, which may be what `helm uninstall` has left; empty when there is none. */}}
{{- define "dunlin.runningSecurity" -}}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (include "dunlin.fullname" .) -}}
{{- dig "metadata" "annotations" "dunlin.io/security" "none" . -}}
{{- end -}}
{{- end -}}

{{/*
"yes" for a release whose stored revisions contain its generated password. The Secret has to stay in its revisions: Helm may delete an object
that leaves them, and Helm 3 refuses a rollback that brings one back while it exists.
*/}}
{{- define "dunlin.passwordInRevisions" -}}
{{- $running := lookup "v1" "ConfigMap" .Release.Namespace (include "dunlin.fullname" .) -}}
{{- if and (contains "password" (include "dunlin.runningSecurity" .)) (not (dig "metadata" "annotations" "dunlin.io/secret-hooks" "" $running)) }}yes{{ end -}}
{{- end -}}

{{/*
The release before 1.3.0 that the nodes still run, if any. The StatefulSet's label names the last chart, but the pods follow only later, and
image.tag may hold them back. Their tags count only until the first chart after 1.x, because users may have numbers of their own.
*/}}
{{- define "dunlin.tooOldRelease" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-shard-0" (include "dunlin.fullname" .)) -}}
{{- $chart := dig "metadata" "labels" "app.kubernetes.io/version" "" $set -}}
{{- $versions := list $chart -}}
{{- if hasPrefix "1." $chart -}}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items -}}
{{- $labels := .metadata.labels | default dict -}}
{{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (hasKey $labels "dunlin.io/shard") -}}
{{- range .spec.containers -}}
{{- if eq .name "node" -}}
{{- $versions = append $versions (splitList ":" .image | last) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- regexFind `(?m)^(0\.1|1\.[0-2])\.0(-SNAPSHOT)?$` (join "\n" $versions) -}}
{{- end -}}

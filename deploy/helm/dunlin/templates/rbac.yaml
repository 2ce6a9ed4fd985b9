{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $account := include "dunlin.controlAccount" . -}}
{{- if $account }}
{{- $fullname := include "dunlin.fullname" . }}
{{- if not .Values.controlPlane.serviceAccountName }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
    app.kubernetes.io/component: control-plane
automountServiceAccountToken: false
---
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "dunlin.controlName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
    app.kubernetes.io/component: control-plane
rules:
  # An event has no name before it is created, so this cannot be limited to names.
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [create, patch]
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ include "dunlin.controlName" . }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $fullname }}-upgraded]
    verbs: [get]
---
{{- include "dunlin.binding" (dict "root" . "name" (include "dunlin.controlName" .) "labels" "app.kubernetes.io/component: control-plane" "keep" "") }}
{{- range $shard := until (int .Values.cluster.shards) }}
{{- with $ }}
{{- $name := printf "%s-shard-%d" $fullname $shard }}
{{- $pods := list }}
{{- $claims := list }}
{{- $external := list }}
{{- range $number := until 6 }}
{{- $pods = append $pods (printf "%s-%d" $name $number) }}
{{- $external = append $external (printf "%s-%d-external" $name $number) }}
{{- $claims = append $claims (printf "data-%s-%d" $name $number) }}
{{- end }}
---
# What the control plane may do to this shard, and to no other pod of the namespace. The Role stays as long as the shard does, so that
# a shard that Helm no longer manages can be drained and removed.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
    dunlin.io/shard: {{ $shard | quote }}
  {{- with include "dunlin.keep" . | trim }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ $name }}]
    verbs: [get, patch, delete]
  - apiGroups: [""]
    resources: [pods]
    resourceNames: {{ toJson $pods }}
    verbs: [get, delete]
  - apiGroups: [""]
    resources: [pods/eviction]
    resourceNames: {{ toJson $pods }}
    verbs: [create]
  # Before a drained shard is removed, its Services, budget and roles are made to belong to it, so that they are removed with it. Volume
  # claims are patched when they are to grow.
  - apiGroups: [""]
    resources: [services]
    resourceNames: {{ concat $pods $external | toJson }}
    verbs: [get, patch, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    resourceNames: {{ toJson $claims }}
    verbs: [get, patch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    resourceNames: [{{ $name }}]
    verbs: [get, patch, delete]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings]
    resourceNames: [{{ $name }}]
    verbs: [get, patch, delete]
---
{{- include "dunlin.binding" (dict "root" . "name" $name "labels" (printf "dunlin.io/shard: %q" (toString $shard)) "keep" (include "dunlin.keep" . | trim)) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
# Clients connect here first, then to the addresses that nodes announce. With one shard they stay: every pod leads to the primary.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "dunlin.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "dunlin.selector" . | nindent 4 }}
    app.kubernetes.io/component: node
  ports:
    - name: redis
      port: {{ .Values.port }}
      targetPort: {{ include "dunlin.oneShard" . | empty | ternary "redis" "primary" }}
      {{- if and .Values.service.nodePort (ne .Values.service.type "ClusterIP") }}
      nodePort: {{ .Values.service.nodePort }}
      {{- end }}
{{- if include "dunlin.oneShard" . }}
---
# Sentinels name addresses inside Kubernetes, so this Service does not follow service.type.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "dunlin.fullname" . }}-sentinel
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "dunlin.selector" . | nindent 4 }}
    app.kubernetes.io/component: node
  ports:
    - name: sentinel
      port: {{ .Values.sentinel.port }}
      targetPort: sentinel
---
# For reads. Pods change their roles, so the primary is one of the endpoints; its replica port refuses writes too.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "dunlin.fullname" . }}-replicas
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "dunlin.selector" . | nindent 4 }}
    app.kubernetes.io/component: node
  ports:
    - name: redis
      port: {{ .Values.port }}
      targetPort: replica
{{- end }}
---
# StatefulSets need a headless Service; clients can use it to look up all pods.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "dunlin.nodesService" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  {{- with include "dunlin.keep" . | trim }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "dunlin.selector" . | nindent 4 }}
    app.kubernetes.io/component: node
  ports:
    - name: redis
      port: {{ .Values.port }}
      targetPort: redis
    - name: bus
      port: {{ add .Values.port 10000 }}
      targetPort: bus
{{- range $shard := until (int .Values.cluster.shards) }}
{{- range $number := until (include "dunlin.podCount" (dict "root" $ "shard" $shard) | int) }}
{{- with $ }}
{{- $pod := printf "%s-shard-%d-%d" (include "dunlin.fullname" .) $shard $number }}
---
# The address of one node, which stays when its pod gets a new one. It is published before the pod is ready, because nodes must find
# each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
    dunlin.io/shard: {{ $shard | quote }}
  {{- with include "dunlin.keep" . | trim }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
spec:
  publishNotReadyAddresses: true
  selector:
    {{- include "dunlin.selector" . | nindent 4 }}
    app.kubernetes.io/component: node
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - name: redis
      port: {{ .Values.port }}
      targetPort: redis
    - name: bus
      port: {{ add .Values.port 10000 }}
      targetPort: bus
    {{- range $use, $port := omit (include "dunlin.furtherPorts" . | fromJson) "external" }}
    - name: {{ $use }}
      port: {{ int $port }}
      targetPort: {{ $use }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.controlPlane.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "dunlin.controlName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "dunlin.selector" . | nindent 4 }}
    app.kubernetes.io/component: control-plane
  ports:
    - name: grpc
      port: {{ .Values.controlPlane.port }}
      targetPort: grpc
      appProtocol: {{ if .Values.tls.enabled }}tls{{ else }}kubernetes.io/h2c{{ end }}
    {{- if include "dunlin.consolePort" . }}
    - name: console
      port: {{ include "dunlin.consolePort" . }}
      targetPort: console
      appProtocol: {{ if .Values.tls.enabled }}https{{ else }}http{{ end }}
    {{- end }}
{{- end }}

{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $timeout := .Values.probes.timeoutSeconds -}}
{{- $startupSeconds := max (int64 .Values.probes.startupSecondsMin) (div (include "dunlin.bytes" .Values.resources.limits.memory | int64) 100000000) -}}
{{- range $shard := until (int .Values.cluster.shards) }}
{{- with $ }}
{{- $name := printf "%s-shard-%d" (include "dunlin.fullname" .) $shard }}
{{- $pods := include "dunlin.podCount" (dict "root" . "shard" $shard) | int }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
    dunlin.io/shard: {{ $shard | quote }}
  annotations:
    dunlin.io/update-strategy: {{ include "dunlin.updateStrategy" . }}
    dunlin.io/pods: {{ add1 .Values.cluster.replicas | quote }}
    {{- include "dunlin.addedPodsAnnotations" (dict "root" . "shard" $shard) | nindent 4 }}
    {{- if gt $pods (add1 .Values.cluster.replicas) }}
    # The control plane will lower `replicas`.
    {{- include "dunlin.mayDrift" . | nindent 4 }}
    {{- end }}
    {{- if .Values.persistence.enabled }}
    dunlin.io/volume-size: {{ include "dunlin.volumeSize" . }}
    {{- end }}
    {{- include "dunlin.keep" . | trim | nindent 4 }}
spec:
  serviceName: {{ include "dunlin.nodesService" . }}
  replicas: {{ $pods }}
  podManagementPolicy: Parallel
  minReadySeconds: {{ .Values.minReadySeconds }}
  updateStrategy:
    type: {{ eq (include "dunlin.updateStrategy" .) "RollingUpdate" | ternary "RollingUpdate" "OnDelete" }}
  selector:
    matchLabels:
      {{- include "dunlin.selector" . | nindent 6 }}
      app.kubernetes.io/component: node
      dunlin.io/shard: {{ $shard | quote }}
  template:
    metadata:
      labels:
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- include "dunlin.selector" . | nindent 8 }}
        app.kubernetes.io/part-of: dunlin
        app.kubernetes.io/component: node
        dunlin.io/shard: {{ $shard | quote }}
      annotations:
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        checksum/config: {{ print (include "dunlin.redisConf" .) (include "dunlin.secretConf" .) | sha256sum }}
    spec:
      serviceAccountName: {{ include "dunlin.serviceAccountName" . }}
      automountServiceAccountToken: false
      {{- include "dunlin.podCommon" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ include "dunlin.graceSeconds" . }}
      {{- if or (ne .Values.topology.hostAntiAffinity "none") (ne .Values.topology.zoneSpread "none") }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.topology.hostAntiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "dunlin.selector" . | nindent 18 }}
                  dunlin.io/shard: {{ $shard | quote }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- if ne .Values.topology.hostAntiAffinity "none" }}
            {{- include "dunlin.spread" (dict "root" . "shard" $shard "key" "kubernetes.io/hostname") | trim | nindent 12 }}
            {{- end }}
            {{- if ne .Values.topology.zoneSpread "none" }}
            {{- include "dunlin.spread" (dict "root" . "shard" $shard "key" "topology.kubernetes.io/zone") | trim | nindent 12 }}
            {{- end }}
      {{- end }}
      {{- if or (ne .Values.topology.zoneSpread "none") (include "dunlin.balanced" .) }}
      topologySpreadConstraints:
        {{- if ne .Values.topology.zoneSpread "none" }}
        {{- include "dunlin.spreadConstraint" (dict "root" . "shard" $shard "key" "topology.kubernetes.io/zone" "required" (eq .Values.topology.zoneSpread "required") "minDomains" (include "dunlin.minZones" .)) | nindent 8 }}
        {{- end }}
        {{- if include "dunlin.balanced" . }}
        {{- include "dunlin.spreadConstraint" (dict "root" . "shard" $shard "key" "kubernetes.io/hostname" "required" true) | nindent 8 }}
        {{- end }}
      {{- end }}
      containers:
        - name: node
          image: {{ include "dunlin.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            {{- include "dunlin.java" (dict "heapMiB" (include "dunlin.heapMiB" .) "directMiB" (include "dunlin.directMiB" .) "options" (concat (include "dunlin.memoryOptions" . | fromJsonArray) (.Values.jvmOptions | default list))) | nindent 12 }}
          args:
            {{- include "dunlin.nodeArgs" . | nindent 12 }}
            {{- with include "dunlin.portArgs" (dict "root" . "shard" $shard) | trim }}
            {{- . | nindent 12 }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            # Empty unless Kubernetes copies this label from the machine to the pod.
            - name: POD_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            {{- if eq (include "dunlin.externalType" .) "NodePort" }}
            - name: MACHINE_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.hostIP
            - name: POD_INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: redis
              containerPort: {{ .Values.port }}
            - name: bus
              containerPort: {{ add .Values.port 10000 }}
            - name: http
              containerPort: {{ .Values.probes.port }}
            {{- with include "dunlin.activePort" . }}
            - name: active
              containerPort: {{ . }}
            {{- end }}
            {{- range $use, $port := include "dunlin.furtherPorts" . | fromJson }}
            - name: {{ $use }}
              containerPort: {{ int $port }}
            {{- end }}
          # A node is live as long as its loop runs, even while it loads data. The limit is generous for a start on a busy machine.
          startupProbe:
            {{- include "dunlin.probe" (dict "check" "live") | nindent 12 }}
            periodSeconds: 1
            timeoutSeconds: {{ $timeout }}
            failureThreshold: {{ $startupSeconds }}
          # This is only about the node itself: nodes must not be killed because the cluster is down.
          livenessProbe:
            {{- include "dunlin.probe" (dict "check" "live") | nindent 12 }}
            periodSeconds: {{ .Values.probes.periodSeconds }}
            timeoutSeconds: {{ $timeout }}
            failureThreshold: {{ .Values.probes.livenessFailures }}
          # A replica that is not in sync is not ready, because it could not take over.
          readinessProbe:
            {{- include "dunlin.probe" (dict "check" "ready") | nindent 12 }}
            periodSeconds: {{ .Values.probes.readinessPeriodSeconds }}
            timeoutSeconds: {{ $timeout }}
            failureThreshold: 2
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "dunlin.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: config
              mountPath: /etc/dunlin
              readOnly: true
            - name: tmp
              mountPath: /tmp
            {{- with include "dunlin.secretMount" (dict "root" . "component" "node") }}
            {{- . | nindent 12 }}
            {{- end }}
      volumes:
        {{- with include "dunlin.secretVolume" (dict "root" . "component" "node") }}
        {{- . | nindent 8 }}
        {{- end }}
        - name: config
          configMap:
            name: {{ include "dunlin.fullname" . }}
        - name: tmp
          emptyDir: {}
        {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
  {{- if .Values.persistence.enabled }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ include "dunlin.whenDeleted" (dict "root" . "shard" $shard) }}
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          {{- include "dunlin.selector" . | nindent 10 }}
          dunlin.io/shard: {{ $shard | quote }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            # A claim template cannot be changed, so it keeps the first size; the claims themselves grow to persistence.size.
            storage: {{ include "dunlin.templateSize" (dict "root" . "set" $name "size" (.Values.persistence.initialSize | default (include "dunlin.volumeSize" .))) }}
  {{- end }}
{{- end }}
{{- end }}

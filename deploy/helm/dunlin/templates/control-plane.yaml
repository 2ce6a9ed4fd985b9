{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if .Values.controlPlane.enabled }}
# One pod is enough: the state of the cluster is on its nodes, and the journal is on the volume. A restart costs progress, but no data.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "dunlin.controlName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
    app.kubernetes.io/component: control-plane
spec:
  serviceName: {{ include "dunlin.controlName" . }}
  replicas: 1
  {{- with include "dunlin.controlPodPolicy" . }}
  podManagementPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "dunlin.selector" . | nindent 6 }}
      app.kubernetes.io/component: control-plane
  template:
    metadata:
      labels:
        {{- with .Values.controlPlane.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- include "dunlin.selector" . | nindent 8 }}
        app.kubernetes.io/part-of: dunlin
        app.kubernetes.io/component: control-plane
      {{- with .Values.controlPlane.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "dunlin.controlAccount" . | default (include "dunlin.serviceAccountName" .) }}
      automountServiceAccountToken: {{ include "dunlin.controlAccount" . | not | not }}
      {{- include "dunlin.podCommon" . | nindent 6 }}
      containers:
        - name: control-plane
          image: {{ include "dunlin.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            {{- include "dunlin.java" (dict "heapMiB" .Values.controlPlane.heapMiB "directMiB" 64 "options" (list "-XX:+UseSerialGC")) | nindent 12 }}
          args:
            {{- include "dunlin.controlArgs" . | nindent 12 }}
          {{- with include "dunlin.clusterctlEnv" . | trim }}
          env:
            {{- . | nindent 12 }}
          {{- end }}
          ports:
            - name: grpc
              containerPort: {{ .Values.controlPlane.port }}
            - name: http
              containerPort: {{ include "dunlin.controlHttpPort" . }}
            {{- with include "dunlin.consolePort" . }}
            - name: console
              containerPort: {{ . }}
            {{- end }}
          # Kubernetes's gRPC probes cannot use TLS.
          startupProbe:
            {{- include "dunlin.probe" (dict "check" "live") | nindent 12 }}
            periodSeconds: 5
            failureThreshold: 24
          livenessProbe:
            {{- include "dunlin.probe" (dict "check" "live") | nindent 12 }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            {{- include "dunlin.probe" (dict "check" "ready") | nindent 12 }}
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            {{- toYaml .Values.controlPlane.resources | nindent 12 }}
          securityContext:
            {{- include "dunlin.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            {{- with include "dunlin.secretMount" (dict "root" . "component" "control-plane") }}
            {{- . | nindent 12 }}
            {{- end }}
      volumes:
        {{- with include "dunlin.secretVolume" (dict "root" . "component" "control-plane") }}
        {{- . | nindent 8 }}
        {{- end }}
        - name: tmp
          emptyDir: {}
        {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
  {{- if .Values.persistence.enabled }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ .Values.persistence.whenDeleted }}
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          {{- include "dunlin.selector" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ include "dunlin.templateSize" (dict "root" . "set" (include "dunlin.controlName" .) "size" .Values.controlPlane.storage) }}
  {{- end }}
{{- end }}

{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
# `helm test`: a client that waits for the whole cluster, then writes, reads and deletes a key on each primary.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "dunlin.fullname" . }}-test
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "dunlin.serviceAccountName" . }}
  automountServiceAccountToken: false
  {{- include "dunlin.podCommon" . | nindent 2 }}
  containers:
    - name: client
      image: {{ include "dunlin.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command:
        {{- include "dunlin.java" (dict "heapMiB" 64 "options" (list "-XX:+UseSerialGC" "-XX:TieredStopAtLevel=1")) | nindent 8 }}
      args:
        - dev.dunlin.deploy.ClusterCheck
        - {{ printf "%s.%s.svc.%s:%d" (include "dunlin.seedService" .) .Release.Namespace .Values.cluster.domain (int .Values.port) | quote }}
        # Helm itself gives up after 5 minutes.
        - "240"
        {{- with include "dunlin.loginArgs" . | trim }}
        {{- . | nindent 8 }}
        {{- end }}
      resources:
        requests:
          cpu: 100m
          memory: 192Mi
        limits:
          memory: 192Mi
      securityContext:
        {{- include "dunlin.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - name: tmp
          mountPath: /tmp
        {{- with include "dunlin.secretMount" (dict "root" . "component" "test") }}
        {{- . | nindent 8 }}
        {{- end }}
  volumes:
    {{- with include "dunlin.secretVolume" (dict "root" . "component" "test") }}
    {{- . | nindent 4 }}
    {{- end }}
    - name: tmp
      emptyDir: {}

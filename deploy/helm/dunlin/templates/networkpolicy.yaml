{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if .Values.networkPolicy.enabled }}
{{- $monitors := .Values.networkPolicy.monitors }}
{{- if and (not $monitors) .Values.metrics.serviceMonitor.enabled }}
{{- $monitors = fromYamlArray "[{namespaceSelector: {}, podSelector: {matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [prometheus, prometheus-agent]}]}}]" }}
{{- end }}
# Probes need no rule: a machine always reaches its own pods.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "dunlin.fullname" . }}-nodes
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  {{- with include "dunlin.keep" . | trim }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
spec:
  podSelector:
    matchLabels:
      {{- include "dunlin.selector" . | nindent 6 }}
      app.kubernetes.io/component: node
  policyTypes: [Ingress]
  ingress:
    # Nodes replicate over the client port and gossip over the bus; the control plane uses the client port.
    - from:
        - podSelector:
            matchLabels:
              {{- include "dunlin.selector" . | nindent 14 }}
      ports:
        - protocol: TCP
          port: redis
        - protocol: TCP
          port: bus
        {{- if include "dunlin.oneShard" . }}
        - protocol: TCP
          port: primary
        {{- end }}
        {{- with include "dunlin.tunnelPort" $ }}{{ . | nindent 8 }}{{ end }}
    - from:
        {{- if .Values.networkPolicy.clients }}
        {{- toYaml .Values.networkPolicy.clients | nindent 8 }}
        {{- else }}
        - podSelector: {}
        {{- end }}
      ports:
        - protocol: TCP
          port: redis
        {{- if include "dunlin.oneShard" . }}
        - protocol: TCP
          port: primary
        - protocol: TCP
          port: replica
        - protocol: TCP
          port: sentinel
        {{- if include "dunlin.standalonePort" . }}
        - protocol: TCP
          port: standalone
        {{- end }}
        {{- end }}
        {{- with include "dunlin.tunnelPort" $ }}{{ . | nindent 8 }}{{ end }}
    {{- if include "dunlin.externalType" . }}
    - ports:
        - protocol: TCP
          port: external
      {{- with .Values.networkPolicy.external }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- if include "dunlin.activePort" . }}
    - ports:
        - protocol: TCP
          port: active
    {{- end }}
    {{- with $monitors }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - protocol: TCP
          port: http
        {{- with include "dunlin.tunnelPort" $ }}{{ . | nindent 8 }}{{ end }}
    {{- end }}
{{- if or .Values.archive.enabled .Values.standby.from }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "dunlin.fullname" . }}-followers
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "dunlin.selector" . | nindent 6 }}
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [archive, standby]}
  policyTypes: [Ingress]
  {{- with $monitors }}
  ingress:
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - protocol: TCP
          port: http
        {{- with include "dunlin.tunnelPort" $ }}{{ . | nindent 8 }}{{ end }}
  {{- end }}
{{- end }}
{{- if .Values.controlPlane.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "dunlin.controlName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "dunlin.selector" . | nindent 6 }}
      app.kubernetes.io/component: control-plane
  policyTypes: [Ingress]
  {{- if or .Values.networkPolicy.operators $monitors }}
  ingress:
    {{- with .Values.networkPolicy.operators }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - protocol: TCP
          port: grpc
        {{- if include "dunlin.consolePort" $ }}
        - protocol: TCP
          port: console
        {{- end }}
        {{- with include "dunlin.tunnelPort" $ }}{{ . | nindent 8 }}{{ end }}
    {{- end }}
    {{- with $monitors }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - protocol: TCP
          port: http
        {{- with include "dunlin.tunnelPort" $ }}{{ . | nindent 8 }}{{ end }}
    {{- end }}
  {{- else }}
  # No pod can connect; kubectl port-forward still works.
  ingress: []
  {{- end }}
{{- end }}
{{- if .Values.networkPolicy.istioAmbient }}
---
# Istio gives the kubelet's probes these addresses, so they no longer count as coming from the pod's machine.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "dunlin.fullname" . }}-probes
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  {{- with include "dunlin.keep" . | trim }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
spec:
  podSelector:
    matchLabels:
      {{- include "dunlin.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - ipBlock:
            cidr: 169.254.7.127/32
        - ipBlock:
            cidr: fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128
{{- end }}
{{- end }}

{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $metrics := .Values.metrics }}
{{- $labels := include "dunlin.labels" . | fromYaml }}
{{- $job := include "dunlin.metricsJob" . }}
{{- if $metrics.serviceMonitor.enabled }}
---
# The only Service with the HTTP port, so that each pod is scraped once. Its name becomes the label `job`.
apiVersion: v1
kind: Service
metadata:
  name: {{ $job }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "dunlin.selector" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.probes.port }}
      targetPort: http
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "dunlin.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- merge dict ($metrics.serviceMonitor.labels | default dict) $labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "dunlin.selector" . | nindent 6 }}
      app.kubernetes.io/component: metrics
  endpoints:
    - port: http
      path: /metrics
      {{- with $metrics.serviceMonitor.interval }}
      interval: {{ . }}
      {{- end }}
      # A pod keeps its name when it restarts, but not its address.
      relabelings:
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
          regex: (archive|standby)
          targetLabel: component
{{- end }}
{{- if $metrics.rules.enabled }}
{{- if not $metrics.serviceMonitor.enabled }}
{{- fail "metrics.rules watch what the ServiceMonitor collects: set metrics.serviceMonitor.enabled=true." }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "dunlin.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- merge dict ($metrics.rules.labels | default dict) $labels | toYaml | nindent 4 }}
spec:
  {{- $common := .Files.Get "files/alerts.yaml" | replace `job=~".*dunlin.*"` (include "dunlin.series" .) | fromYaml }}
  groups:
    {{- append $common.groups (include "dunlin.releaseAlerts" . | fromYaml) | toYaml | nindent 4 }}
{{- end }}
{{- if $metrics.dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "dunlin.fullname" . }}-dashboard
  namespace: {{ .Release.Namespace }}
  labels:
    {{- merge dict ($metrics.dashboard.labels | default (dict "grafana_dashboard" "1")) $labels | toYaml | nindent 4 }}
data:
  {{- /* Grafana's sidecar puts the files of all releases into one directory, and Grafana needs a different uid and title in each. */}}
  {{- $id := printf "%s.%s" .Release.Namespace (include "dunlin.fullname" .) }}
  {{- $dashboard := .Files.Get "files/dashboard.json" | mustFromJson }}
  {{- $_ := set $dashboard "uid" (printf "dunlin-%s" (sha256sum $id | trunc 16)) }}
  {{- $_ = set $dashboard "title" (printf "Dunlin: %s/%s" .Release.Namespace (include "dunlin.fullname" .)) }}
  {{- range $variable := $dashboard.templating.list }}
  {{- with get (dict "namespace" $.Release.Namespace "job" $job) $variable.name }}
  {{- $_ = set $variable "current" (dict "text" . "value" .) }}
  {{- end }}
  {{- end }}
  {{ $id }}.json: {{ toJson $dashboard | quote }}
{{- end }}

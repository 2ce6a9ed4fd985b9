{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if include "dunlin.activePort" . }}
{{- $check := .Values.activeCheck }}
{{- $type := $check.type }}
{{- if and $check.sourceRanges (ne $type "LoadBalancer") }}
{{- fail "Only load balancers obey activeCheck.sourceRanges: set activeCheck.type=LoadBalancer, or remove them." }}
{{- end }}
# Not a port of the clients' Service: health checks come from addresses that must not reach the data.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "dunlin.fullname" . }}-active
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  {{- with $check.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $type }}
  {{- with $check.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "dunlin.selector" . | nindent 4 }}
    app.kubernetes.io/component: node
    # A new or drained shard has no slots, and fails the check. The first shard is never one of those.
    dunlin.io/shard: "0"
  ports:
    - name: http
      port: {{ include "dunlin.activePort" . }}
      targetPort: active
      {{- if eq $type "NodePort" }}
      nodePort: {{ add (int .Values.external.nodePortBase) 8 }}
      {{- end }}
{{- end }}

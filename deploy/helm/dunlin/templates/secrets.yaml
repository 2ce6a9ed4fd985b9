{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if and (include "dunlin.auth" .) (not .Values.auth.existingSecret) }}
{{- $name := include "dunlin.authSecret" . }}
{{- $existing := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
---
# Made once. An upgrade keeps what is in it, even if that was changed by hand.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  {{- with include "dunlin.keep" . | trim }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
data:
  {{- range list .Values.auth.passwordKey .Values.auth.busSecretKey | uniq }}
  {{ quote . }}: {{ get $existing . | default (randAlphaNum 40 | b64enc) | quote }}
  {{- end }}
{{- end }}
{{- if include "dunlin.secretConf" . }}
---
# The directives of cluster.config that do not belong in a ConfigMap.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "dunlin.fullname" . }}-config
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  {{- with include "dunlin.keep" . | trim }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
data:
  secret.conf: {{ include "dunlin.secretConf" . | b64enc | quote }}
{{- end }}

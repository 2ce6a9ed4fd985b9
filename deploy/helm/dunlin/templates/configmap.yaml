{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- include "dunlin.validate" . -}}
{{- include "dunlin.validateChoices" . -}}
{{- include "dunlin.validateSecurity" . -}}
{{- include "dunlin.validatePorts" . -}}
{{- if not (include "dunlin.auth" .) }}
# WARNING: the chart gives this cluster no password and no bus secret, whatever cluster.config sets. To have both, set auth.existingSecret.
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "dunlin.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  annotations:
    dunlin.io/security: {{ include "dunlin.security" . }}
    {{- if not (include "dunlin.passwordInRevisions" .) }}
    dunlin.io/secret-hooks: "yes"
    {{- end }}
    {{- if include "dunlin.hasDatabases" . }}
    dunlin.io/databases: "yes"
    {{- end }}
    {{- if include "dunlin.balanced" . }}
    dunlin.io/balanced: "yes"
    {{- end }}
    {{- if include "dunlin.sizesVolumes" . }}
    dunlin.io/sized-volumes: "yes"
    {{- end }}
    {{- with include "dunlin.minZones" . }}
    dunlin.io/min-zones: {{ quote . }}
    {{- end }}
    {{- with include "dunlin.standalonePort" . }}
    dunlin.io/standalone-port: {{ quote . }}
    {{- end }}
    {{- if include "dunlin.requiresRole" . }}
    dunlin.io/require-role: "yes"
    {{- end }}
    {{- include "dunlin.keep" . | trim | nindent 4 }}
data:
  redis.conf: |
    {{- include "dunlin.redisConf" . | nindent 4 }}

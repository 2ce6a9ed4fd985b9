{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if .Values.console.ingress.host }}
{{- if not (include "dunlin.consolePort" .) }}
{{- fail "console.ingress.host needs console.enabled and controlPlane.enabled" }}
{{- end }}
{{- if not .Values.controlPlane.tokensSecret }}
{{- fail "console.ingress.host needs controlPlane.tokensSecret, so that visitors have to sign in" }}
{{- end }}
{{- $ingress := .Values.console.ingress }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "dunlin.controlName" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  {{- with $ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - hosts: [{{ $ingress.host | quote }}]
      secretName: {{ . | quote }}
  {{- end }}
  rules:
    - host: {{ $ingress.host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "dunlin.controlName" . }}
                port:
                  name: console
{{- end }}

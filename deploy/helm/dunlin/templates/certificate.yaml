{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if .Values.tls.certManager.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "dunlin.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  {{- with include "dunlin.keep" . | trim }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
spec:
  secretName: {{ include "dunlin.tlsSecret" . }}
  secretTemplate:
    labels:
      {{- include "dunlin.selector" . | nindent 6 }}
  issuerRef:
    {{- toYaml .Values.tls.certManager.issuerRef | nindent 4 }}
  {{- with .Values.tls.certManager.duration }}
  duration: {{ . }}
  {{- end }}
  commonName: {{ include "dunlin.fullname" . }}
  dnsNames:
    # A list of the pods' names would lack those of a shard that is still being drained.
    - "*.{{ .Release.Namespace }}.svc.{{ .Values.cluster.domain }}"
    {{- if eq (include "dunlin.externalType" .) "LoadBalancer" }}
    - "*.{{ .Values.external.domain }}"
    {{- else if include "dunlin.externalType" . }}
    - {{ .Values.external.host | quote }}
    {{- end }}
    {{- range list (include "dunlin.fullname" .) (include "dunlin.controlName" .) }}
    - {{ . }}
    - {{ . }}.{{ $.Release.Namespace }}
    - {{ . }}.{{ $.Release.Namespace }}.svc
    {{- end }}
  # Nodes are each other's clients.
  usages: [digital signature, server auth, client auth]
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    rotationPolicy: Always
{{- end }}

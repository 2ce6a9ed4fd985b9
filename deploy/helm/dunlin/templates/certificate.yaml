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
    {{- include "dunlin.certificateNames" . | nindent 4 }}
  # Nodes are each other's clients.
  usages: [digital signature, server auth, client auth]
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    rotationPolicy: Always
{{- else if and (include "dunlin.generatesCertificate" .) (not (lookup "v1" "Secret" .Release.Namespace (include "dunlin.tlsSecret" .))) }}
{{- $name := include "dunlin.fullname" . }}
{{- $days := 3650 }}
{{- $ca := genCAWithKey (printf "%s-ca" $name) $days (genPrivateKey "ecdsa") }}
{{- $certificate := genSignedCertWithKey $name nil (include "dunlin.certificateNames" . | fromYamlArray) $days $ca (genPrivateKey "ecdsa") }}
{{- $data := dict "tls.crt" (b64enc $certificate.Cert) "tls.key" (b64enc $certificate.Key) .Values.tls.caKey (b64enc $ca.Cert) }}
# The CA's key is stored nowhere, so nobody can issue another certificate that nodes and clients trust.
{{ include "dunlin.secret" (dict "root" . "name" (include "dunlin.tlsSecret" .) "data" $data "annotations" (include "dunlin.generated" .)) }}
{{- end }}

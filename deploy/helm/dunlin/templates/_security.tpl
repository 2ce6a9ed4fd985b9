{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/*
Passwords, certificates and tokens. Their directives are arguments of a pod and not lines of the ConfigMap, because a pod that still has its
old volumes reads the new ConfigMap when its container restarts.
*/}}

{{/* "yes" when the chart gives the nodes a password. The answer is kept, so that Kubernetes is not asked again for each shard. */}}
{{- define "dunlin.auth" -}}
{{- if not (hasKey . "dunlinAuth") -}}
{{- $auth := .Values.auth -}}
{{- $config := .Values.cluster.config | default dict -}}
{{- $wanted := toString $auth.enabled -}}
{{- $on := false -}}
{{- if ne $wanted "auto" -}}
{{- $on = eq $wanted "true" -}}
{{- else if or $auth.existingSecret $auth.usersSecret -}}
{{- $on = true -}}
{{- else if include "dunlin.runningSecurity" . -}}
{{- $on = contains "password" (include "dunlin.runningSecurity" .) -}}
{{- else -}}
{{- $on = not (or (pick $config "requirepass" "aclfile") (include "dunlin.defaultUser" .)) -}}
{{- end -}}
{{- $_ := set . "dunlinAuth" $on -}}
{{- end -}}
{{- if .dunlinAuth }}yes{{ end -}}
{{- end -}}

{{/* The rules that cluster.config has for the user `default`. Its lines for other users leave that one without a password. */}}
{{- define "dunlin.defaultUser" -}}
{{- regexFind `(?m)^user\s+"?default"?(\s.*)?$` (include "dunlin.secretConf" .) -}}
{{- end -}}

{{/* "yes" if the chart knows that a client needs a password or a certificate. It cannot read an ACL file that cluster.config names. */}}
{{- define "dunlin.needsLogin" -}}
{{- $config := .Values.cluster.config | default dict -}}
{{- $user := include "dunlin.defaultUser" . -}}
{{- $hasPassword := or (include "dunlin.auth" .) $config.requirepass (get $config "requirepass-file") (and $user (not (regexMatch `(?i)\snopass(\s|$)` $user))) -}}
{{- if or $hasPassword (eq .Values.tls.clientCertificates "required") }}yes{{ end -}}
{{- end -}}

{{/* What all nodes must agree on to talk to each other: "none", "password", "tls" or "password,tls". */}}
{{- define "dunlin.security" -}}
{{- list (and (include "dunlin.auth" .) "password") (and .Values.tls.enabled "tls") | compact | join "," | default "none" -}}
{{- end -}}

{{- define "dunlin.authSecret" -}}
{{- .Values.auth.existingSecret | default (printf "%s-auth" (include "dunlin.fullname" .)) -}}
{{- end -}}

{{/* The Secret `name` with `data` in base64, and `annotations` as YAML. */}}
{{- define "dunlin.secret" -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .name }}
  namespace: {{ .root.Release.Namespace }}
  labels:
    {{- include "dunlin.labels" .root | nindent 4 }}
  {{- with trim .annotations }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
data:
  {{- toYaml .data | nindent 2 }}
{{- end -}}

{{/*
The annotations of a Secret that the chart generates, and that then belongs to the user. A hook is part of no revision, so no rollback can bring
back what the user has replaced. Helm recreates a hook each time that it is rendered, so render it only if something is missing.
*/}}
{{- define "dunlin.generated" -}}
helm.sh/hook: pre-install,pre-upgrade
dunlin.io/generated: "yes"
{{- end -}}

{{- define "dunlin.tlsSecret" -}}
{{- .Values.tls.existingSecret | default (printf "%s-tls" (include "dunlin.fullname" .)) -}}
{{- end -}}

{{- define "dunlin.generatesCertificate" -}}
{{- if and .Values.tls.enabled (not (or .Values.tls.existingSecret .Values.tls.certManager.issuerRef)) }}yes{{ end -}}
{{- end -}}

{{/* The names in the certificate, as a YAML list. A list of the pods' names would lack those of a shard that is still being drained. */}}
{{- define "dunlin.certificateNames" -}}
- "*.{{ .Release.Namespace }}.svc.{{ .Values.cluster.domain }}"
{{- if eq (include "dunlin.externalType" .) "LoadBalancer" }}
- "*.{{ .Values.external.domain }}"
{{- else if include "dunlin.externalType" . }}
- {{ .Values.external.host | quote }}
{{- end }}
{{- range list (include "dunlin.fullname" .) (include "dunlin.controlName" .) }}
- {{ quote . }}
- {{ . }}.{{ $.Release.Namespace }}
- {{ . }}.{{ $.Release.Namespace }}.svc
{{- end }}
{{- end -}}

{{- define "dunlin.caSecret" -}}
{{- .Values.tls.caSecret | default (include "dunlin.tlsSecret" .) -}}
{{- end -}}

{{/* The lines of cluster.config that hold secrets, or all the others. */}}
{{- define "dunlin.directives" -}}
{{- $secrets := list "requirepass" "masterauth" "primaryauth" "user" "rename-command" "sentinel-password" "tls-key-file-pass" "tls-client-key-file-pass" -}}
{{- range $directive, $value := .root.Values.cluster.config }}
{{- if eq (has $directive $secrets) $.secret }}
{{- range (kindIs "slice" $value | ternary $value (list $value)) }}
{{ $directive }} {{ if kindIs "bool" . }}{{ ternary "yes" "no" . }}{{ else if kindIs "float64" . }}{{ if eq . (floor .) }}{{ int64 . }}{{ else }}{{ . }}{{ end }}{{ else }}{{ . | default "\"\"" }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "dunlin.secretConf" -}}
{{- include "dunlin.directives" (dict "root" . "secret" true) -}}
{{- end -}}

{{/* The files in /etc/secrets of a `component` (node, control-plane or a client), as a list of Secret, key and file name. */}}
{{- define "dunlin.secretFiles" -}}
{{- $node := eq .component "node" -}}
{{- $files := list -}}
{{- with .root -}}
{{- if include "dunlin.auth" . -}}
{{- $files = append $files (list (include "dunlin.authSecret" .) .Values.auth.passwordKey "password") -}}
{{- if $node -}}
{{- $files = append $files (list (include "dunlin.authSecret" .) .Values.auth.busSecretKey "bus-secret") -}}
{{- end -}}
{{- end -}}
{{- if and $node .Values.auth.usersSecret -}}
{{- $files = append $files (list .Values.auth.usersSecret .Values.auth.usersKey "users.acl") -}}
{{- end -}}
{{- if and $node (include "dunlin.secretConf" .) -}}
{{- $files = append $files (list (printf "%s-config" (include "dunlin.fullname" .)) "secret.conf" "secret.conf") -}}
{{- end -}}
{{- if .Values.tls.enabled -}}
{{- $files = append $files (list (include "dunlin.tlsSecret" .) "tls.crt" "tls.crt") -}}
{{- $files = append $files (list (include "dunlin.tlsSecret" .) "tls.key" "tls.key") -}}
{{- $files = append $files (list (include "dunlin.caSecret" .) .Values.tls.caKey "ca.crt") -}}
{{- end -}}
{{- if and (eq $.component "control-plane") .Values.controlPlane.tokensSecret -}}
{{- $files = append $files (list .Values.controlPlane.tokensSecret .Values.controlPlane.tokensKey "tokens") -}}
{{- end -}}
{{- end -}}
{{- toJson $files -}}
{{- end -}}

{{- define "dunlin.secretVolume" -}}
{{- with include "dunlin.secretFiles" . | fromJsonArray -}}
- name: secrets
  projected:
    defaultMode: 288 # 0440; the files belong to the pod's fsGroup
    sources:
      {{- range . }}
      - secret:
          name: {{ index . 0 | quote }}
          items: [{key: {{ index . 1 | quote }}, path: {{ index . 2 }}}]
      {{- end }}
{{- end -}}
{{- end -}}

{{/* The whole folder is mounted, because Kubernetes never renews a file that is mounted with subPath. */}}
{{- define "dunlin.secretMount" -}}
{{- if include "dunlin.secretFiles" . | fromJsonArray -}}
- name: secrets
  mountPath: /etc/secrets
  readOnly: true
{{- end -}}
{{- end -}}

{{- define "dunlin.nodeSecurityArgs" -}}
{{- if include "dunlin.secretConf" . }}
- --include
- /etc/secrets/secret.conf
{{- end }}
{{- if include "dunlin.auth" . }}
- --protected-mode
- "yes"
- --requirepass-file
- /etc/secrets/password
- --masterauth-file
- /etc/secrets/password
- --cluster-bus-secret-file
- /etc/secrets/bus-secret
{{- end }}
{{- if .Values.auth.usersSecret }}
- --aclfile
- /etc/secrets/users.acl
- --aclfile-auto-reload
- "yes"
{{- end }}
{{- if .Values.tls.enabled }}
- --port
- "0"
- --tls-port
- {{ .Values.port | quote }}
- --tls-cluster
- "yes"
- --tls-replication
- "yes"
- --tls-cert-file
- /etc/secrets/tls.crt
- --tls-key-file
- /etc/secrets/tls.key
- --tls-ca-cert-file
- /etc/secrets/ca.crt
- --tls-auth-clients
- {{ get (dict "none" "no" "optional" "optional" "required" "yes") .Values.tls.clientCertificates | quote }}
- --tls-auto-reload-interval
- "2"
# Clients compare what they are told with the certificate, which cannot list the addresses of Services.
- --cluster-preferred-endpoint-type
- hostname
{{- end }}
{{- end -}}

{{/* How the control plane, Jobs and `helm test` log in at the nodes. */}}
{{- define "dunlin.loginArgs" -}}
{{- if include "dunlin.auth" . }}
- --password-file
- /etc/secrets/password
{{- end }}
{{- if .Values.tls.enabled }}
- --node-tls-ca
- /etc/secrets/ca.crt
- --node-tls-cert
- /etc/secrets/tls.crt
- --node-tls-key
- /etc/secrets/tls.key
{{- end }}
{{- end -}}

{{- define "dunlin.controlSecurityArgs" -}}
{{- include "dunlin.loginArgs" . }}
{{- if .Values.tls.enabled }}
- --tls-cert
- /etc/secrets/tls.crt
- --tls-key
- /etc/secrets/tls.key
{{- end }}
{{- if .Values.controlPlane.tokensSecret }}
- --token-file
- /etc/secrets/tokens
{{- end }}
{{- end -}}

{{/* With these, clusterctl needs no options when `kubectl exec` starts it in the control plane's pod. */}}
{{- define "dunlin.clusterctlEnv" -}}
{{- if .Values.tls.enabled }}
- name: DUNLIN_TLS_CA
  value: /etc/secrets/ca.crt
- name: DUNLIN_TLS_SERVER_NAME
  value: {{ include "dunlin.controlHost" . }}
{{- end }}
{{- if .Values.controlPlane.tokensSecret }}
- name: DUNLIN_TOKEN_FILE
  value: /etc/secrets/tokens
{{- end }}
{{- end -}}

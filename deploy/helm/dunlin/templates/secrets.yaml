{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if and (include "dunlin.auth" .) (not .Values.auth.existingSecret) }}
{{- $name := include "dunlin.authSecret" . }}
{{- $existing := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
{{- $data := dict }}
{{- range list .Values.auth.passwordKey .Values.auth.busSecretKey }}
{{- $_ := set $data . (get $existing . | default (randAlphaNum 40 | b64enc)) }}
{{- end }}
{{- $all := merge dict $data $existing }}
{{- if include "dunlin.passwordInRevisions" . }}
---
{{ include "dunlin.secret" (dict "root" . "name" $name "data" $data "annotations" (print (include "dunlin.mayDrift" .) (include "dunlin.keep" .))) }}
{{- else if not (deepEqual $all $existing) }}
---
{{ include "dunlin.secret" (dict "root" . "name" $name "data" $all "annotations" (include "dunlin.generated" .)) }}
{{- end }}
{{- end }}
{{- if include "dunlin.secretConf" . }}
---
# The directives of cluster.config that do not belong in a ConfigMap.
{{- $data := dict "secret.conf" (include "dunlin.secretConf" . | b64enc) }}
{{ include "dunlin.secret" (dict "root" . "name" (printf "%s-config" (include "dunlin.fullname" .)) "data" $data "annotations" (include "dunlin.keep" .)) }}
{{- end }}

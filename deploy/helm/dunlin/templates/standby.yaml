{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $standby := .Values.standby }}
{{- if and $standby.rejoin (not $standby.from) }}
{{- fail "standby.rejoin needs the address of the active cluster: set standby.from." }}
{{- end }}
{{- if $standby.from }}
{{- $link := prepend ($standby.linkArgs | default list) (printf "--from=%s" $standby.from) }}
{{- $args := concat (list "follow") $link (empty $standby.active | ternary list (list "--active")) ($standby.args | default list) }}
{{- $options := concat (list (include "dunlin.seedArg" .)) (include "dunlin.loginArgs" . | fromYamlArray) $link }}
{{- $pod := dict "root" . "command" "standby" "args" $args "values" $standby "link" $standby.existingSecret }}
{{- /* `helm --wait` must succeed while the other region does not exist yet, or is lost. */}}
{{- $readiness := empty $standby.readyNeedsPartner | ternary "live" "ready" }}
---
{{ include "dunlin.dataDeployment" (merge $pod (dict "options" $options "noStore" true "readiness" $readiness)) }}
{{- if $standby.rejoin }}
{{- $backup := .Values.backup }}
{{- $args := concat (list "rejoin" "--yes" (printf "--save=%s/rejoin" (include "dunlin.backupPlace" .))) $link }}
---
{{ include "dunlin.dataJob" (dict "root" . "command" "standby" "component" "rejoin" "args" $args "link" $standby.existingSecret "claim" $backup.existingClaim "secret" $backup.s3.caSecret) }}
{{- end }}
{{- end }}

{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}

{{/* The console's port, or nothing if it is off. Values that were written for an earlier chart may use that port already. */}}
{{- define "dunlin.consolePort" -}}
{{- if and .Values.controlPlane.enabled (ne (toString (.Values.console).enabled) "false") -}}
{{- $port := (.Values.console).port | default 7080 | int -}}
{{- range until 2 -}}
{{- if or (eq $port (int $.Values.controlPlane.port)) (eq $port (include "dunlin.controlHttpPort" $ | int)) -}}
{{- $port = add1 $port | int -}}
{{- end -}}
{{- end -}}
{{- $port -}}
{{- end -}}
{{- end -}}

{{/* The names under which the console answers: those of its Service, of its Ingress, and the user's. */}}
{{- define "dunlin.consoleHosts" -}}
{{- $name := include "dunlin.controlName" . -}}
{{- $hosts := list $name (printf "%s.%s" $name .Release.Namespace) (printf "%s.%s.svc" $name .Release.Namespace) -}}
{{- with ((.Values.console).ingress).host -}}
{{- $hosts = append $hosts . -}}
{{- end -}}
{{- concat $hosts ((.Values.console).hosts | default list) | join "," -}}
{{- end -}}

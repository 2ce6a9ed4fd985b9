{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}

{{/* The console's port, or nothing if it is off. If the control plane uses that port already, the next one is taken. */}}
{{- define "dunlin.consolePort" -}}
{{- if and .Values.controlPlane.enabled .Values.console.enabled -}}
{{- $port := int .Values.console.port -}}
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
{{- with .Values.console.ingress.host -}}
{{- $hosts = append $hosts . -}}
{{- end -}}
{{- concat $hosts (.Values.console.hosts | default list) | join "," -}}
{{- end -}}

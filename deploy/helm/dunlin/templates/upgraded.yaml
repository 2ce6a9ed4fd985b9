{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $added := "" }}
{{- if include "dunlin.delaysJoins" . }}
{{- range $shard := until (int .Values.cluster.shards) }}
{{- $added = or $added (include "dunlin.addedPods" (dict "root" $ "shard" $shard)) }}
{{- end }}
{{- end }}
{{- if $added }}
# Tells the control plane that this revision has succeeded, so that the pods which it has added may join the cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "dunlin.fullname" . }}-upgraded
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "dunlin.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
data:
  revision: {{ quote .Release.Revision }}
{{- end }}

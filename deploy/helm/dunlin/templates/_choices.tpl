{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* Refuses to choose for the user where a wrong choice does harm. One message names all the values to set. */}}
{{- define "dunlin.validateChoices" -}}
{{- $parts := list -}}
{{- with and (not (include "dunlin.canAsk" .)) (include "dunlin.undecided" .) -}}
{{- $parts = append $parts (printf "Without access to Kubernetes, as in helm template and Argo CD, the chart cannot tell a new release from an existing one. Set these values:%s" .) -}}
{{- $parts = append $parts "To preview helm install or helm upgrade, use --dry-run=server instead. With Terraform, turn off the Helm provider's manifest experiment instead." -}}
{{- end -}}
{{- if and (include "dunlin.isExposed" .) (not (include "dunlin.needsLogin" .)) (not .Values.auth.acceptNoPassword) -}}
{{- $parts = append $parts "external.enabled or service.type would open nodes without a password to clients outside Kubernetes: set auth.enabled=true or auth.existingSecret, or auth.acceptNoPassword=true if you mean that." -}}
{{- end -}}
{{- with $parts -}}
{{- fail (join "\n" .) -}}
{{- end -}}
{{- end -}}

{{/* A line for each value in use that only a lookup can decide, because what is safe for a new release could break an existing one. */}}
{{- define "dunlin.undecided" -}}
{{- $values := .Values -}}
{{- $auth := $values.auth -}}
{{- if not (or $auth.existingSecret (eq (toString $auth.enabled) "false")) }}
- For a new release, set auth.existingSecret to a Secret with the keys {{ $auth.passwordKey }} and {{ $auth.busSecretKey }}.
  If helm install has generated the password, set auth.existingSecret={{ include "dunlin.authSecret" . }}.
  For an existing release without a password, or with one in cluster.config, set auth.enabled=false, which keeps it as it is.
  {{- if and (include "dunlin.isExposed" .) (not $auth.acceptNoPassword) }}
  Without a password, also set auth.acceptNoPassword=true, because the nodes can be reached from outside Kubernetes.
  {{- end }}
{{- end }}
{{- if include "dunlin.generatesCertificate" . }}
- Set tls.existingSecret or tls.certManager.issuerRef for a certificate, because the release would get a new one each time.
  If helm install has generated it, set tls.existingSecret={{ include "dunlin.tlsSecret" . }}.
{{- end }}
{{- if include "dunlin.isAuto" $values.topology.hostAntiAffinity }}
- For a new release, set topology.hostAntiAffinity=balanced, which keeps a shard's pods on different machines.
  For an existing one whose volumes may share a machine, set topology.hostAntiAffinity=preferred.
{{- end }}
{{- if and (eq (toString $values.topology.zoneSpread) "required") (include "dunlin.isAuto" $values.topology.minZones) }}
- For a new release, set topology.minZones=3, so that a pod waits for a missing zone.
  For an existing one whose volumes may share a zone, set topology.minZones=1.
{{- end }}
{{- if and $values.persistence.enabled (not $values.persistence.size) (gt (mul 3 (include "dunlin.maxmemory" .)) (include "dunlin.bytes" "8Gi" | int64)) }}
- For a new release, set persistence.size={{ include "dunlin.neededVolumeSize" . }}, because 8Gi does not hold a full node's files.
  For an existing one, set the size that it was installed with, which is persistence.size=8Gi unless helm install has chosen it.
{{- end }}
{{- if and (include "dunlin.oneShard" .) (include "dunlin.choosesStandalonePort" .) }}
- For a new release, set sentinel.standalonePort={{ add $values.port 4 }}, without which StackExchange.Redis reorders writes.
  For an existing one without that port, set sentinel.standalonePort=0, so that its Sentinel clients keep their addresses.
{{- end }}
{{- if and $values.standby.from (include "dunlin.choosesRequireRole" .) }}
- For a new release, or one that has its role in a pair, set standby.requireRole=true, so that an empty, rebuilt region refuses writes.
  For an existing one that has never reached the other region, set standby.requireRole=false.
{{- end }}
{{- end -}}

# SPDX-License-Identifier: Apache-2.0
auth: {enabled: auto, existingSecret: login, passwordKey: redis.password, usersSecret: users}
tls: {enabled: true, existingSecret: certificate, caSecret: trust, clientCertificates: required}
controlPlane: {tokensSecret: callers}
cluster: {config: {rename-command: FLUSHALL planted-command}}
metrics:
  serviceMonitor: {enabled: true, interval: 15s, labels: {release: watch}}
  rules: {enabled: true}
  dashboard: {enabled: true}
networkPolicy: {enabled: true, clients: [{podSelector: {matchLabels: {role: client}}}]}
logFormat: json

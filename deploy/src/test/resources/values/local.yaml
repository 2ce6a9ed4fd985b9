# SPDX-License-Identifier: Apache-2.0
# Small enough for seven pods on one machine.
resources: {limits: {memory: 512Mi}}
memory: {heapMiB: 64, maxmemoryPercent: 30}
cluster: {nodeTimeoutMs: 2000}
controlPlane: {heapMiB: 96, resources: {limits: {memory: 320Mi}}}
auth: {enabled: false}

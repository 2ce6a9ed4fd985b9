# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: dunlin
description: A Redis-compatible, horizontally sharded, in-memory cluster with its own control plane.
type: application
version: 2.0.0
appVersion: "2.0.0"
kubeVersion: ">=1.29.0-0"
keywords: [redis, valkey, cache, in-memory, cluster, database]
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: "false"

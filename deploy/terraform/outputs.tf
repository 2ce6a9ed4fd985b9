# SPDX-License-Identifier: Apache-2.0
output "endpoint" {
  description = "Where cluster clients start, from inside of Kubernetes. With one shard, it leads clients without cluster support to the primary."
  value       = "${var.name}.${var.namespace}.svc:${var.port}"
}

output "control_plane" {
  description = "Address of the control plane's gRPC service, for clusterctl. With a password or TLS, callers need a token: see controlPlane.tokensSecret."
  value       = "${var.name}-control.${var.namespace}.svc:${var.control_plane_port}"
}

output "revision" {
  description = "Revision of the release, which each change raises."
  # In version 2 of the provider, metadata is a list.
  value = one(helm_release.dunlin.metadata[*].revision)
}

# SPDX-License-Identifier: Apache-2.0
# Six shards with a node in each of three zones, TLS, an archive and backups in S3, and monitoring. README.md lists what must exist first.
terraform {
  required_providers {
    helm = {
      source  = "hashicorp/helm"
      version = "~> 3.0"
    }
  }
}

provider "helm" {
  kubernetes = {
    config_path = var.kubeconfig
  }
}

module "dunlin" {
  source = "../.."

  name      = "orders"
  namespace = "shop"
  image     = var.image
  wait      = true

  shards      = var.shards
  replicas    = 2
  node_cpu    = var.node_cpu
  node_memory = var.node_memory
  persistence = var.persistence
  keep_shards = var.keep_shards

  extra_values = [templatefile("${path.module}/values.yaml.tftpl", {
    issuer             = var.issuer
    backup_url         = var.backup_url
    backup_region      = var.backup_region
    backup_role_arn    = var.backup_role_arn
    backup_kms_key     = var.backup_kms_key
    prometheus_release = var.prometheus_release
  })]
}

output "endpoint" {
  description = "Seed address for cluster clients."
  value       = module.dunlin.endpoint
}

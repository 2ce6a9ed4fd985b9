# SPDX-License-Identifier: Apache-2.0
# An active cluster in the east, and its standby in the west. Each has an archive.
terraform {
  required_providers {
    helm = {
      source  = "hashicorp/helm"
      version = "~> 3.0"
    }
  }
}

provider "helm" {
  alias = "east"
  kubernetes = {
    config_path    = "~/.kube/config"
    config_context = var.east.context
  }
}

provider "helm" {
  alias = "west"
  kubernetes = {
    config_path    = "~/.kube/config"
    config_context = var.west.context
  }
}

module "east" {
  source    = "../.."
  providers = { helm = helm.east }

  name      = "orders"
  namespace = "shop"
  image     = var.image
  shards    = 3
  replicas  = 1

  extra_values = [
    templatefile("${path.module}/values.yaml.tftpl", {
      host              = var.east.host
      backup_url        = var.east.backup_url
      backup_region     = var.east.backup_region
      archive_directory = var.east.archive_directory
      other_host        = var.west.host
      active            = true
    })
  ]
}

module "west" {
  source    = "../.."
  providers = { helm = helm.west }

  name      = "orders"
  namespace = "shop"
  image     = var.image
  shards    = 3
  replicas  = 1

  extra_values = [
    templatefile("${path.module}/values.yaml.tftpl", {
      host              = var.west.host
      backup_url        = var.west.backup_url
      backup_region     = var.west.backup_region
      archive_directory = var.west.archive_directory
      other_host        = var.east.host
      active            = false
    })
  ]
}

# SPDX-License-Identifier: Apache-2.0
variable "kubeconfig" {
  description = "Path of the kubeconfig."
  type        = string
  default     = "~/.kube/config"
}

variable "image" {
  description = "Image in your registry."
  type        = object({ repository = string, tag = string })
}

variable "shards" {
  description = "Number of shards. Each has three pods."
  type        = number
  default     = 6
}

variable "node_cpu" {
  description = "CPU request of each node."
  type        = string
  default     = "2"
}

variable "node_memory" {
  description = "Memory of each node; 60% of it is for data."
  type        = string
  default     = "8Gi"
}

variable "persistence" {
  description = "Volume of each node. The storage class must bind with WaitForFirstConsumer."
  type        = object({ size = string, storageClass = string })
  default     = { size = "20Gi", storageClass = "" }
}

variable "keep_shards" {
  description = "Set to false and apply before terraform destroy, and only then."
  type        = bool
  default     = true
}

variable "issuer" {
  description = "A cert-manager Issuer of type CA in the namespace shop."
  type        = string
}

variable "backup_url" {
  description = "Where the backups go, as s3://BUCKET/PREFIX."
  type        = string
}

variable "backup_region" {
  description = "Region of the bucket."
  type        = string
}

variable "backup_role_arn" {
  description = "IAM role that trusts the service account orders-backup in the namespace shop."
  type        = string
}

variable "backup_kms_key" {
  description = "ID or ARN of the KMS key for the backups; empty means the key that AWS manages for S3."
  type        = string
  default     = ""
}

variable "prometheus_release" {
  description = "The label release by which your Prometheus selects monitors and rules."
  type        = string
  default     = "kube-prometheus-stack"
}

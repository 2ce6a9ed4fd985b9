# SPDX-License-Identifier: Apache-2.0
variable "image" {
  description = "The image, in a registry that both regions reach even when one of them is lost."
  type        = object({ repository = string, tag = string })
}

variable "east" {
  description = "The region that is active at first: its context in the kubeconfig, a name that leads to its machines, and its s3://BUCKET/PREFIX."
  type        = object({ context = string, host = string, backup_url = string })
}

variable "west" {
  description = "The same for the region of the standby."
  type        = object({ context = string, host = string, backup_url = string })
}

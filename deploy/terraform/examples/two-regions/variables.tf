# SPDX-License-Identifier: Apache-2.0
variable "image" {
  description = "The image, in a registry that both regions reach even when one of them is lost."
  type        = object({ repository = string, tag = string })
}

variable "east" {
  description = "The region that is active at first. README.md describes the fields."
  type = object({
    context           = string
    host              = string
    backup_url        = string
    backup_region     = optional(string, "us-east-1")
    archive_directory = optional(string, "archive")
  })
}

variable "west" {
  description = "The same for the region of the standby."
  type = object({
    context           = string
    host              = string
    backup_url        = string
    backup_region     = optional(string, "us-east-1")
    archive_directory = optional(string, "archive")
  })
}

variable "bucket" {
  description = "The name of the bucket to create. Each Freshet cluster needs its own."
  type        = string

  validation {
    condition     = can(regex("^[a-z0-9][a-z0-9-]{1,61}[a-z0-9]$", var.bucket))
    error_message = "The bucket name must have 3 to 63 lowercase letters, digits or hyphens, and must not start or end with a hyphen."
  }
}

variable "noncurrent_version_days" {
  description = "The number of days for which deleted objects can be restored, except WAL and relay objects, which are kept for one day. 0 turns versioning off."
  type        = number
  default     = 3
  nullable    = false

  validation {
    condition     = var.noncurrent_version_days >= 0 && floor(var.noncurrent_version_days) == var.noncurrent_version_days
    error_message = "The number of days must be a whole number, 0 or greater."
  }
}

variable "kms_key_arn" {
  description = "The ARN of the KMS key that encrypts objects. If null, S3 manages the keys. Do not change it later: the role could no longer read existing objects."
  type        = string
  default     = null

  validation {
    condition     = var.kms_key_arn == null || can(regex("^arn:[^:]+:kms:[^:]+:[0-9]+:key/", var.kms_key_arn))
    error_message = "Use the ARN of the key. An IAM policy cannot grant access to a key by its ID or alias."
  }
}

variable "express_zone_ids" {
  description = "The IDs of three availability zones, such as use1-az4. Creates an S3 Express One Zone bucket in each, for the express WAL."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = length(var.express_zone_ids) == 0 || (length(var.express_zone_ids) == 3 && length(distinct(var.express_zone_ids)) == 3)
    error_message = "The express WAL needs exactly three different zones."
  }

  validation {
    condition     = alltrue([for id in var.express_zone_ids : can(regex("^[a-z0-9]+-az[0-9]+$", id))])
    error_message = "Use zone IDs such as use1-az4, not zone names such as us-east-1a."
  }
}

variable "force_destroy" {
  description = "Whether destroying the module deletes a bucket that is not empty, and thereby all records."
  type        = bool
  default     = false
  nullable    = false
}

variable "gateway_endpoint" {
  description = "Creates an S3 gateway endpoint for the route tables of the brokers' subnets. Leave it null if they have one."
  type        = object({ vpc_id = string, route_table_ids = list(string) })
  default     = null
}

variable "pod_identity" {
  description = "Lets a service account of this EKS cluster assume the role through EKS Pod Identity."
  type        = object({ cluster_name = string, namespace = string, service_account = string })
  default     = null
}

variable "irsa" {
  description = "Lets a service account assume the role through the cluster's OIDC provider (IAM roles for service accounts)."
  type        = object({ oidc_provider_arn = string, namespace = string, service_account = string })
  default     = null

  validation {
    condition     = var.irsa == null || can(regex(":oidc-provider/.", var.irsa.oidc_provider_arn))
    error_message = "The oidc_provider_arn must be the ARN of an IAM OIDC provider, not the issuer's URL."
  }
}

variable "ec2" {
  description = "Lets EC2 instances assume the role, and creates an instance profile."
  type        = bool
  default     = false
  nullable    = false
}

variable "role_name" {
  description = "The name of the role and of the instance profile. If null, it is the bucket's name."
  type        = string
  default     = null
}

variable "tags" {
  description = "Tags for all resources."
  type        = map(string)
  default     = {}
}

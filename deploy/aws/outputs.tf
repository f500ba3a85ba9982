locals {
  storage_uri  = "s3://${aws_s3_bucket.this.bucket}?region=${data.aws_region.current.region}"
  express_uris = [for bucket in aws_s3_directory_bucket.express : "s3://${bucket.bucket}?region=${data.aws_region.current.region}"]
}

output "storage_uri" {
  description = "The value of storage.uri."
  value       = local.storage_uri
}

output "express_uris" {
  description = "The value of wal.express.uris, or an empty string unless express_zone_ids is set."
  value       = join(",", local.express_uris)
}

output "helm_values" {
  description = "A values file for the Helm chart."
  value = yamlencode({
    storage = { uri = local.storage_uri }
    wal     = { express = { uris = local.express_uris } }
    serviceAccount = {
      name        = try(var.pod_identity.service_account, var.irsa.service_account, "")
      annotations = { for role in aws_iam_role.this : "eks.amazonaws.com/role-arn" => role.arn if var.irsa != null }
    }
  })
}

output "policy" {
  description = "The IAM policy that the nodes need, as JSON, for a role that is managed elsewhere."
  value       = local.policy
}

output "role_arn" {
  description = "The ARN of the role, or null if none of pod_identity, irsa and ec2 is set."
  value       = one(aws_iam_role.this[*].arn)
}

output "instance_profile" {
  description = "The name of the instance profile, or null unless ec2 is set."
  value       = one(aws_iam_instance_profile.this[*].name)
}

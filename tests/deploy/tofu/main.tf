# Uses the module several times, because neither S3 server of the box implements all that it needs.
terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

variable "host" { type = string }

provider "aws" {
  region                      = "us-east-1"
  access_key                  = "box"
  secret_key                  = "box-secret"
  s3_use_path_style           = true
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_requesting_account_id  = true
  max_retries                 = 1
  endpoints { s3 = "http://${var.host}:8333" }
}

provider "aws" {
  alias                       = "seaweedfs"
  region                      = "us-east-1"
  access_key                  = "box"
  secret_key                  = "box-secret"
  s3_use_path_style           = true
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_requesting_account_id  = true
  max_retries                 = 1
  endpoints { s3 = "http://${var.host}:8334" }
}

# MinIO evaluates IAM policies.
module "records" {
  source = "./aws"
  bucket = "records"
}

# SeaweedFS stores the lifecycle rules and the encryption setting.
module "settings" {
  source    = "./aws"
  providers = { aws = aws.seaweedfs }
  bucket    = "settings"
}

# Only planned.
module "everything" {
  source                  = "./aws"
  bucket                  = "everything"
  noncurrent_version_days = 0
  kms_key_arn             = "arn:aws:kms:us-east-1:111122223333:key/example"
  gateway_endpoint        = { vpc_id = "vpc-1", route_table_ids = ["rtb-1"] }
  ec2                     = true
  pod_identity            = { cluster_name = "main", namespace = "streams", service_account = "freshet" }
  irsa = {
    oidc_provider_arn = "arn:aws:iam::111122223333:oidc-provider/issuer.example/id/1"
    namespace         = "streams"
    service_account   = "freshet"
  }
}

module "express" {
  source           = "./aws"
  bucket           = "express"
  express_zone_ids = ["use1-az4", "use1-az5", "use1-az6"]
}

output "express_uris" { value = module.express.express_uris }
output "policy" { value = module.records.policy }
output "storage_uri" { value = module.records.storage_uri }

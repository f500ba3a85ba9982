locals {
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = concat(
      [
        {
          # GetObject also covers HeadObject, PutObject the requests of a multipart upload, and DeleteObject DeleteObjects.
          Effect   = "Allow"
          Action   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
          Resource = ["${local.bucket_arn}/*"]
        },
        {
          Effect   = "Allow"
          Action   = ["s3:ListBucket"]
          Resource = [local.bucket_arn]
        },
      ],
      [for bucket in aws_s3_directory_bucket.express : {
        # A session covers all requests to the objects of a directory bucket.
        Effect   = "Allow"
        Action   = ["s3express:CreateSession"]
        Resource = [bucket.arn]
      }],
      [for key in compact([var.kms_key_arn]) : {
        Effect   = "Allow"
        Action   = ["kms:GenerateDataKey", "kms:Decrypt"]
        Resource = [key]
      }],
    )
  })

  # VALUE[*] is an empty list if the value is null.
  trust = concat(
    [for pod in var.pod_identity[*] : {
      Effect    = "Allow"
      Principal = { Service = "pods.eks.amazonaws.com" }
      Action    = ["sts:AssumeRole", "sts:TagSession"]
      Condition = {
        StringEquals = {
          "aws:RequestTag/eks-cluster-name"           = pod.cluster_name
          "aws:RequestTag/kubernetes-namespace"       = pod.namespace
          "aws:RequestTag/kubernetes-service-account" = pod.service_account
        }
      }
    }],
    [for pod in var.irsa[*] : {
      Effect    = "Allow"
      Principal = { Federated = pod.oidc_provider_arn }
      Action    = ["sts:AssumeRoleWithWebIdentity"]
      Condition = {
        StringEquals = {
          "${split(":oidc-provider/", pod.oidc_provider_arn)[1]}:aud" = "sts.amazonaws.com"
          "${split(":oidc-provider/", pod.oidc_provider_arn)[1]}:sub" = "system:serviceaccount:${pod.namespace}:${pod.service_account}"
        }
      }
    }],
    [for service in ["ec2.${data.aws_partition.current.dns_suffix}"] : {
      Effect    = "Allow"
      Principal = { Service = service }
      Action    = ["sts:AssumeRole"]
    } if var.ec2],
  )

  has_role = var.pod_identity != null || var.irsa != null || var.ec2
}

resource "aws_iam_role" "this" {
  count              = local.has_role ? 1 : 0
  name               = coalesce(var.role_name, var.bucket)
  description        = "Freshet nodes that use the bucket ${var.bucket}"
  assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = local.trust })
  tags               = var.tags
}

resource "aws_iam_role_policy" "bucket" {
  count  = local.has_role ? 1 : 0
  name   = "bucket"
  role   = aws_iam_role.this[0].id
  policy = local.policy
}

resource "aws_eks_pod_identity_association" "this" {
  count           = var.pod_identity == null ? 0 : 1
  cluster_name    = var.pod_identity.cluster_name
  namespace       = var.pod_identity.namespace
  service_account = var.pod_identity.service_account
  role_arn        = aws_iam_role.this[0].arn
  tags            = var.tags
}

resource "aws_iam_instance_profile" "this" {
  count = var.ec2 ? 1 : 0
  name  = aws_iam_role.this[0].name
  role  = aws_iam_role.this[0].name
  tags  = var.tags
}

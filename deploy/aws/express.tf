resource "aws_s3_directory_bucket" "express" {
  for_each      = toset(var.express_zone_ids)
  bucket        = "${var.bucket}--${each.key}--x-s3"
  force_destroy = var.force_destroy
  tags          = var.tags

  location {
    name = each.key
  }
}

# Directory buckets do not use the gateway endpoint of S3.
resource "aws_vpc_endpoint" "express" {
  count             = var.gateway_endpoint != null && length(var.express_zone_ids) > 0 ? 1 : 0
  vpc_id            = var.gateway_endpoint.vpc_id
  route_table_ids   = var.gateway_endpoint.route_table_ids
  service_name      = "com.amazonaws.${data.aws_region.current.region}.s3express"
  vpc_endpoint_type = "Gateway"
  tags              = var.tags
}

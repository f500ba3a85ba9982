#!/usr/bin/env bash
# Plans all of deploy/aws, applies its bucket to the S3 servers of the box, and runs a broker that has only the module's policy.
# PROVIDERS is a conda environment with the AWS provider (1.3 GB). It is created if it is missing.
set -euo pipefail
. "$(dirname "$0")/env.sh"
PROVIDERS=${PROVIDERS:-$TOOLS-providers}

fail() { echo "FAILED: $*" >&2; exit 1; }
expect() {
  [ "$2" = "$3" ] || fail "$1: expected '$2', but got '$3'"
  echo "ok: $1"
}
tofu() { "$box" run env TF_CLI_ARGS=-no-color TF_VAR_host=$NODE_IP tofu -chdir="$STATE/tofu" "$@"; }
planned() { jq -c "[.resource_changes[] | select(.type == \"$1\") | .change.after] | $2" "$STATE/plan.json"; }
output() { jq -r ".planned_values.outputs.$1.value" "$STATE/plan.json"; }
s3() { "$box" run curl -s --aws-sigv4 aws:amz:us-east-1:s3 -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$@"; }
admin() { s3 -f -u box:box-secret "$@"; }
element() { grep -oP "(?<=<$1>)[^<]*" | xargs; }
tool() { "$box" run "$DIST/bin/$1" "${@:2}" --bootstrap-server localhost:9092; }
await() {
  for _ in $(seq 180); do "${@:2}" >/dev/null && return; sleep 1; done
  fail "timed out waiting for $1"
}
finish() {
  [ $? -eq 0 ] || tail -n 20 "$STATE/log/broker.log" >&2 || true
  "$box" down
}

[ -d "$PROVIDERS/plugins" ] ||
  micromamba create -q -y -r "$TOOLS-cache" -p "$PROVIDERS" -c conda-forge --override-channels terraform-provider-aws=6.46.0
"$box" up
trap finish EXIT
"$box" spawn seaweedfs env AWS_ACCESS_KEY_ID=box AWS_SECRET_ACCESS_KEY=box-secret \
  weed server -dir=/var/tmp -ip=$NODE_IP -master.telemetry=false -volume.port=8340 -master.volumeSizeLimitMB=16 -s3 -s3.port=8334
"$here/store.sh"

cp -R "$here/tofu" "$STATE/tofu"
cp -R "$root/deploy/aws" "$STATE/tofu/aws"
mkdir "$STATE/plugins"
cp -Rs "$PROVIDERS/plugins/registry.terraform.io" "$STATE/plugins/registry.opentofu.org"
tofu fmt -check -diff -recursive
tofu init -plugin-dir "$STATE/plugins" >/dev/null
tofu validate
tofu plan -out plan | grep '^Plan:'
tofu show -json plan >"$STATE/plan.json"
expect "no lifecycle rule expires or archives current objects" '[0]' "$(planned aws_s3_bucket_lifecycle_configuration \
  '[.[].rule[] | (.expiration[] | .days // 0, .date // 0), (.transition | length)] | unique')"
expect "versions of WAL and relay objects expire after one day" '["relay/","wal/"]' "$(planned aws_s3_bucket_lifecycle_configuration \
  '[.[].rule[] | select(.noncurrent_version_expiration[0].noncurrent_days == 1) | .filter[0].prefix // "" | select(. != "")] | unique')"
expect "the role trusts one service account" '["system:serviceaccount:streams:freshet","freshet"]' "$(planned aws_iam_role \
  '[.[].assume_role_policy | fromjson | .Statement[].Condition.StringEquals // {}] | add
    | [.["issuer.example/id/1:sub"], .["aws:RequestTag/kubernetes-service-account"]]')"
expect "the endpoint is a gateway" '["Gateway","com.amazonaws.us-east-1.s3"]' "$(planned aws_vpc_endpoint 'map(.vpc_endpoint_type, .service_name)')"
expect "the express WAL has three buckets" "$(printf 's3://express--use1-az%s--x-s3?region=us-east-1\n' 4 5 6 | paste -sd,)" "$(output express_uris)"

await SeaweedFS admin "http://$NODE_IP:8334/"
# SeaweedFS has no public access block. The policy that requires TLS would lock out this test, whose servers use HTTP.
tofu apply -auto-approve -target=module.records.aws_s3_bucket_versioning.this \
  -target=module.settings.aws_s3_bucket_{lifecycle_configuration,server_side_encryption_configuration}.this | grep '^Apply'
rules=$(admin "http://$NODE_IP:8334/settings?lifecycle=")
expect "the bucket has the lifecycle rules" "1 3 1 1 true true true" "$(element DaysAfterInitiation <<<"$rules") $(element NoncurrentDays <<<"$rules") $(element ExpiredObjectDeleteMarker <<<"$rules")"

# A session has only the permissions that its policy grants.
session=$("$box" run curl -sf --aws-sigv4 aws:amz:us-east-1:sts -u box:box-secret "http://$NODE_IP:8333/" \
  -d 'Action=AssumeRole&Version=2011-06-15' --data-urlencode "Policy=$(output policy)")
key=$(element AccessKeyId <<<"$session") secret=$(element SecretAccessKey <<<"$session") token=$(element SessionToken <<<"$session")
status() { s3 -u "$key:$secret" -H "x-amz-security-token: $token" -o /dev/null -w '%{http_code}' -H 'Content-Length: 0' -X "$1" "http://$NODE_IP:8333/$2"; }
expect "a missing object is not found" 404 "$(status GET records/missing)"
expect "the policy does not cover other buckets or the bucket's settings" "403 403" "$(status PUT freshet/object) $(status DELETE 'records?lifecycle=')"

cat "$DIST/config/server.properties" - >"$STATE/etc/server.properties" <<END
log.dirs=/var/lib/freshet
storage.uri=$(output storage_uri)&endpoint=http://$NODE_IP:8333&pathStyle=true
storage.upload.interval.ms=1000
END
"$box" run "$DIST/bin/kafka-storage.sh" format -t Zm9yLXRoZS1ib3gtb25seQ -c "$STATE/etc/server.properties" >/dev/null
"$box" spawn broker env AWS_ACCESS_KEY_ID="$key" AWS_SECRET_ACCESS_KEY="$secret" AWS_SESSION_TOKEN="$token" \
  KAFKA_JVM_PERFORMANCE_OPTS=-XX:TieredStopAtLevel=1 "$DIST/bin/freshet" server "$STATE/etc/server.properties"
await "the broker" "$box" run curl -sf http://127.0.0.1:8080/readyz
tool kafka-topics.sh --create --topic rows --config wal.lane=s3 --config table.enable=true --config table.lag.ms=1000
echo hello | tool kafka-console-producer.sh --topic rows
expect "the broker stores a message" hello "$(tool kafka-console-consumer.sh --topic rows --partition 0 --offset 0 --max-messages 1 --timeout-ms 60000)"
keys() { admin "http://$NODE_IP:8333/records?list-type=2" | element Key | tr ' ' '\n'; }
has_table() { keys | grep '\.parquet$'; }
await "a table" has_table
echo "ok: the broker writes a table. Prefixes: $(keys | cut -d/ -f1 | sort -u | xargs)"

# A broker needs multipart uploads only for large objects.
upload() { s3 -f -u "$key:$secret" -H "x-amz-security-token: $token" -X POST "http://$NODE_IP:8333/records/large?uploads=" | element UploadId; }
id=$(upload)
expect "the policy covers multipart uploads" "200 204" "$(status PUT "records/large?partNumber=1&uploadId=$id") $(status DELETE "records/large?uploadId=$id")"
expect "the broker was denied nothing" 0 "$(grep -c -i -E 'access ?denied|status code: 403' "$STATE/log/broker.log")"

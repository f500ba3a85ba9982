#!/usr/bin/env bash
# Lints and renders the Helm chart, and checks that it rejects wrong values. It needs only helm and Python, and runs in CI.
set -euo pipefail
. "$(dirname "$0")/env.sh"
chart=$root/deploy/helm/freshet
least=(--set storage.uri=s3://bucket)
all=(--values "$here/kubernetes/all-options.yaml")

fail() { echo "chart.sh: $*" >&2; exit 1; }
render() { output=$(helm template freshet "$chart" --kube-version 1.34.0 "$@" 2>&1) || fail "$output"; }
has() { [[ $output == *"$1"* ]] || fail "The rendered chart lacks: $1"; }
count() { [ "$(grep -c -- "$2" <<<"$output")" = "$1" ] || fail "The rendered chart does not have $1 lines with: $2"; }
rejects() {
  if output=$(helm template freshet "$chart" --kube-version 1.34.0 "${@:2}" 2>&1); then fail "The chart accepts ${*:2}"; fi
  [[ $output == *"$1"* ]] || fail "The error for ${*:2} does not mention $1: $output"
}

output=$(helm lint --strict "$chart" --kube-version 1.34.0 "${least[@]}" 2>&1) || fail "$output"
output=$(helm lint --strict "$chart" --kube-version 1.34.0 "${all[@]}" 2>&1) || fail "$output"

version=$(. "$root/bin/freshet-env.sh"; freshet_version "$root")
grep -qxF "version: $version" "$chart/Chart.yaml" || fail "Set version and appVersion in Chart.yaml to $version, as in pom.xml"

render "${least[@]}"
has "localhost/freshet:$version\""
count 2 '^  replicas:'
count 1 'volumeClaimTemplates:'
has 'wal.lanes=s3\n'
count 0 'wal.express.uris\|wal.s3.uri'
count 0 'secretKeyRef\|store-secret\|azure.workload.identity'

# During an upgrade, brokers of 0.3.0 read this configuration. They fail to start if it has a newer key with a Freshet prefix.
count 0 'http.allowed.hosts'

express=("${least[@]}" --set 'wal.express.uris={s3://a,s3://b,s3://c?region=r}')
render "${express[@]}" --set wal.lane=express --set wal.s3.uri=s3://wal
has 'wal.express.uris=s3://a,s3://b,s3://c?region=r\nwal.lane=express\nwal.lanes=s3,express\nwal.s3.uri=s3://wal\n'

# The replicated WAL is stored below log.dirs, on the controllers' persistent volumes.
render "${least[@]}" --set wal.lane=express
count 2 'log.dirs=/var/lib/freshet/data\\n.*wal.lane=express\\nwal.lanes=s3,express\\n'
count 0 'wal.express.uris'
count 2 'KAFKA_BROKER_RACK'
render "${express[@]}" --set wal.lane=express,controllers.replicas=1

count 1 'volumeClaimTemplates:'
count 0 'wal.replica.enable'

# One value selects the replicated WAL on the brokers' own volumes.
replicated=("${least[@]}" --set wal.lane=replicated)
output=$(helm lint --strict "$chart" --kube-version 1.34.0 "${replicated[@]}" 2>&1) || fail "$output"
render "${replicated[@]}" --set brokers.persistence.storageClass=fast
count 2 'wal.lane=replicated\\nwal.lanes=replicated,s3\\n'
count 1 'broker.properties: .*wal.replica.enable=true'
count 2 'volumeClaimTemplates:'
count 1 'storageClassName: "fast"'
count 0 'name: data, emptyDir'
count 2 'KAFKA_BROKER_RACK'
count 2 '"ephemeral-storage":"1Gi"'
count 1 '^kind: PodDisruptionBudget'
has 'operator: In, values: ["controller","broker"]'
# A starting broker serves its replica before it is ready.
count 2 'publishNotReadyAddresses: true'
has '{name: internal, port: 9091, targetPort: internal}'
has 'INTERNAL://$(POD_NAME).freshet-broker.default.svc.cluster.local:9091'
render "${replicated[@]}" --set brokers.persistence=null,controllers.zoneSpread=null
has 'storage: "16Gi"'
rejects 'at least three controllers' "${replicated[@]}" --set controllers.replicas=1
rejects 'either the replicated or the express WAL' "${express[@]}" --set wal.lane=replicated
rejects 'The chart manages wal.replica.enable' "${least[@]}" --set 'config.wal\.replica\.enable=true'

render "${least[@]}"
count 2 '^kind: PodDisruptionBudget'
count 1 '"ephemeral-storage":"4Gi"'
count 0 DoNotSchedule
render "${least[@]}" --set controllers.zoneSpread=required,brokers.resources.limits.ephemeral-storage=2Gi
count 1 'zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, minDomains: 3'
count 0 '"ephemeral-storage":"4Gi"'

# What the chart looks up in a cluster. The first segment of the path selects one of the clusters of lookups.py.
exec {api}< <(exec python3 "$here/kubernetes/lookups.py")
api_pid=$!
trap 'kill "$api_pid"' EXIT
read -r -u "$api" port
server=(--dry-run=server --is-upgrade --disable-openapi-validation --kubeconfig /dev/null --kube-apiserver)
for cluster in three-zones:1 one-zone:0 no-zones:0 kept-volumes:0 spread-release:1 old-release:0; do
  render "${least[@]}" "${server[@]}" "http://127.0.0.1:$port/${cluster%:*}"
  count "${cluster#*:}" 'DoNotSchedule'
  count "${cluster#*:}" 'freshet.io/zone-spread: required'
  count 0 minDomains
done
count 0 ephemeral-storage
rejects 'switch-an-existing-release' "${replicated[@]}" "${server[@]}" "http://127.0.0.1:$port/old-release"

azure=abfss://data@account.dfs.core.windows.net
for store in gs://bucket "$azure"; do
  render --set "storage.uri=$store,wal.s3.uri=$store/fast,wal.express.uris={$store/a,$store/b,$store/c}"
  has "storage.uri=$store\nwal.express.uris=$store/a,$store/b,$store/c\nwal.lane=s3\nwal.lanes=s3,express\nwal.s3.uri=$store/fast\n"
done

# Controllers and brokers get the Secret and the identity. The pod of "helm test" does not use the store.
render --set storage.uri=gs://bucket,storage.existingSecret=store
for key in AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY GOOGLE_APPLICATION_CREDENTIALS AZURE_STORAGE_KEY AZURE_STORAGE_SAS_TOKEN; do
  count 2 "{name: $key, valueFrom: {secretKeyRef: {name: \"store\", key: $key, optional: true}}}"
done
count 2 '{name: store-secret, secret: {secretName: "store"}}'
count 2 '{name: store-secret, mountPath: /etc/freshet/store, readOnly: true}'

render --set "storage.uri=$azure" --set 'serviceAccount.annotations.azure\.workload\.identity/client-id=id' --set brokers.podLabels.team=a
has 'annotations: {"azure.workload.identity/client-id":"id"}'
count 2 'serviceAccountName: "freshet"'
count 2 '^      labels: .*"azure.workload.identity/use":"true"'
count 2 'azure.workload.identity/use'
has '"team":"a"'

render "${all[@]}"
count 1 '^  replicas:'
count 2 '^kind: HorizontalPodAutoscaler'
count 7 '^  type: LoadBalancer'
count "$(grep -c -- '- alert:' "$root/config/prometheus/alerts.yml")" '- alert:'
for dashboard in "$root"/config/grafana/*.json; do has "freshet-${dashboard##*/}:"; done
has 'CONTROLLER:SASL_SSL,INTERNAL:SASL_SSL,CLIENT:SASL_SSL,EXTERNAL:SASL_SSL'
has 'zone.routing=on\n'
has 'log.retention.bytes=107374182400\n'
has 'example.text=\\ a\\\\b\\nc=$(HOME) {{ .Release.Name }} \"ü\"\n'
count 7 '^  externalTrafficPolicy: Local'
count 7 '^  loadBalancerClass: "example.com/nlb"'
count 6 '"example.com/subnet":"any"'
has '{"example.com/subnet":"b","external-dns.alpha.kubernetes.io/hostname":"freshet-broker-b-1.kafka.example.com"}'
has 'EXTERNAL://$(POD_NAME).kafka.example.com:9094"'
count 1 '^  unhealthyPodEvictionPolicy: AlwaysAllow'
count 2 '{name: data, emptyDir: {"sizeLimit":"20Gi"}}'
count 2 '^        - {"image":"example","name":"sidecar"'
count 2 '^      initContainers: \[{"image":"example","name":"init"'

# The values of 0.3.0 keep their traffic policy, on which host ACLs and firewall rules can depend.
render "${least[@]}" --set external.enabled=true,external.domain=example.com,external.allowUnauthenticated=true,external.allowUnencrypted=true
count 0 externalTrafficPolicy

render "${all[@]}" --set external.type=ClusterIP
count 0 'externalTrafficPolicy\|loadBalancer\|nodePort'

# A broker advertises the node port of its own Service. The pod's command runs here with a substitute for freshet.
node_ports=("${all[@]}" --set external.type=NodePort --set-json 'external.loadBalancerSourceRanges=[]')
render "${node_ports[@]}"
count 7 '^  externalTrafficPolicy: Local'
has 'nodePort: 30000}'
has 'EXTERNAL://$(POD_NAME).kafka.example.com:"'
has $'pod-name: freshet-broker-b-2\n  ports:\n    - {name: kafka, port: 9094, targetPort: external, nodePort: 30203}'
script=$(sed -n "s/^ *command: \[bash, -c, '\(.*\)', freshet\]$/\1/p" <<<"$output" | tail -n 1 | sed 's/\$\$/$/')
output=$(POD_NAME=freshet-broker-b-2 KAFKA_ADVERTISED_LISTENERS=EXTERNAL://host: \
  bash -c "${script/exec freshet/printenv}" freshet KAFKA_ADVERTISED_LISTENERS)
has 'EXTERNAL://host:30203'

# "helm upgrade --reuse-values" from 0.3.0 lacks the newer values.
render "${node_ports[@]}" --set external.firstNodePort=null,external.externalTrafficPolicy=null,controllers.emptyDirs=null
count 0 externalTrafficPolicy
has 'nodePort: 30101}'

# All charts of an umbrella release share the instance label.
if output=$(grep -h 'app.kubernetes.io/instance=' "$chart/templates/NOTES.txt" "$root"/docs/*/*.md | grep -v 'app.kubernetes.io/name=freshet'); then
  fail "This selector also matches other charts of the release: $output"
fi

render "${all[@]}" --set autoscaling.tableWriters.utilization=70
count 2 'averageValue: "700m"'

# The backup is off by default, and does not get the nodes' credentials.
render "${least[@]}" --set backup=null
count 0 'freshet-backup'
render "${least[@]}" --set storage.existingSecret=store,backup.uri=gs://copy,backup.existingSecret=copy,monitoring.serviceMonitor.enabled=true
has 'args: [storage, backup, --bucket, "s3://bucket", --to, "gs://copy", --follow, --keep, "7d", --metrics-listener, "0.0.0.0:8080"]'
count 9 'secretKeyRef: {name: "copy"'
count 10 'secretKeyRef: {name: "store"'
has 'replacement: freshet-backup}'
has 'backup.metrics.url=http://freshet-backup.default.svc.cluster.local:8080/metrics'
count 0 'basicAuth'
render "${least[@]}" --set monitoring.serviceMonitor.enabled=true,monitoring.serviceMonitor.existingSecret=scraper --set 'brokers.config.http\.login=all'
has 'password: {name: "scraper", key: password}'
count 1 'http.login=all'
rejects 'must differ from storage.uri' "${least[@]}" --set backup.uri=s3://bucket
rejects keep "${least[@]}" --set backup.keep=week

rejects 'storage.uri is required'
rejects 's3|gs|abfss' --set storage.uri=https://account.blob.core.windows.net/data
rejects replica "${least[@]}" --set brokers.replica=3
rejects 'The chart manages listeners' "${least[@]}" --set config.listeners=A://:1
rejects 'The chart manages wal.express.uris' "${least[@]}" --set 'config.wal\.express\.uris=s3://a'
rejects 'exactly three stores' "${least[@]}" --set 'wal.express.uris={s3://a,s3://b}'
rejects 'at least three controllers' "${least[@]}" --set wal.lane=express,controllers.replicas=1
rejects 'must all be different' "${express[@]}" --set wal.s3.uri=s3://a
rejects 'would not be authenticated' "${all[@]}" --set sasl.existingSecret=
rejects 'would not be encrypted' "${all[@]}" --set tls.existingSecret=
rejects 'has the key freshet-broker-0' "${all[@]}" --set external.annotationsByName.freshet-broker-0.a=b
rejects 'does not restrict node ports' "${all[@]}" --set external.type=NodePort
rejects 'at most 100 brokers' "${node_ports[@]}" --set autoscaling.maxReplicas=101
render "${node_ports[@]}" --set external.firstNodePort=32564
rejects 'node ports up to 32768' "${node_ports[@]}" --set external.firstNodePort=32565
rejects 'the maximum is 32767' "${node_ports[@]}" --set 'zones.pools[1].firstId=28000'
rejects 'name of a Service' "${least[@]}" --set-string fullnameOverride=on
rejects 'must not exceed' "${all[@]}" --set autoscaling.minReplicas=4
rejects 'its own firstId' "${all[@]}" --set 'zones.pools[1].firstId=1000'
rejects 'shorter fullnameOverride' "${least[@]}" --set "fullnameOverride=$(printf 'a%.0s' {1..42})"
echo "The chart passed."

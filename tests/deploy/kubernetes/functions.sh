# The functions that the steps of kubernetes.sh share. They act on the Helm release in $release.
k() { "$box" run kubectl "$@"; }
# Helm reports the chart's symbolic link on every call.
h() { "$box" run helm "$@" 2> >(grep -v 'symbolic link' >&2); }
change() { h upgrade "$release" "$chart" --reuse-values "$@" >/dev/null; }
# Runs one of Kafka's tools on the node: tool SCRIPT ARGUMENT...
tool() { "$box" run env FRESHET_TOOL_TIER=1 "$DIST/bin/$1" "${@:2}"; }
now() { date +%s%3N; }
busy() { echo "load average $(cut -d' ' -f1 /proc/loadavg)"; }
fail() { echo "FAILED: $*" >&2; k get pods >&2 || true; exit 1; }
await() {
  local deadline=$((SECONDS + timeout))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "timed out: $*"
    sleep "${period:-1}"
  done
}

# Each install gets its own prefix in the bucket.
install_release() {
  h install "$release" "$chart" --values "$parts/values.yaml" "$@" \
    --set-string "storage.uri=s3://freshet?prefix=$(now)&endpoint=http://$NODE_IP:8333&region=us-east-1&pathStyle=true" >/dev/null
}
remove_release() {
  h uninstall "$release" --ignore-not-found >/dev/null
  k delete pod,pvc -l "app.kubernetes.io/name=freshet,app.kubernetes.io/instance=$release" --grace-period 1 >/dev/null
}
helm_test() {
  h test "$release" --timeout "${timeout}s" >/dev/null || { k logs "$release-test" >&2; fail "helm test"; }
  echo "$1: helm test passed"
}

# The StatefulSet $1 has exactly $2 pods, all of them ready and of its current revision.
is_settled() {
  local generation observed revision pods
  read -r generation observed revision \
    <<<"$(k get statefulset "$release-$1" -o 'jsonpath={.metadata.generation} {.status.observedGeneration} {.status.updateRevision}')"
  pods=$(k get pods -l "freshet.io/pool=$release-$1" -o \
    'jsonpath={range .items[*]}{.metadata.deletionTimestamp}{.metadata.labels.controller-revision-hash} {.status.containerStatuses[0].ready}{"\n"}{end}')
  [ "$generation" = "$observed" ] && [ "$(wc -l <<<"$pods")" = "$2" ] && [ "$(grep -cx "$revision true" <<<"$pods")" = "$2" ]
}
of_pods() { k get pods -l "freshet.io/pool,app.kubernetes.io/instance=$release" -o "jsonpath={range .items[*]}{$1}{\"\\n\"}{end}" | sort -u; }
has_restarts() { [[ $(of_pods '.status.containerStatuses[0].restartCount') == *[1-9]* ]]; }
no_restarts() { ! has_restarts || fail "a container has restarted"; }
has_settled_or_restarts() { is_settled "$@" || has_restarts; }
settle_pool() { period=2 await has_settled_or_restarts "$@"; no_restarts; }
brokers() { k get statefulset "$release-broker" -o 'jsonpath={.spec.replicas}'; }
settle() {
  settle_pool controller 3
  settle_pool broker "${1:-$(brokers)}"
}
signal() { "$box" run ctr -n k8s.io tasks kill --signal "$1" "${2#*//}"; }
evict() {
  k create --raw "/api/v1/namespaces/default/pods/$1/eviction" -f - 2>&1 \
    <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}"
}
is_gone() { [[ $(of_pods .metadata.uid) != *"$1"* ]]; }
volumes() { k get pvc -l "app.kubernetes.io/name=freshet,app.kubernetes.io/instance=$release" -o 'jsonpath={.items[*].spec.volumeName}'; }

# Waits until all 20 partitions have acknowledged five records that were sent from now on, and with them all earlier ones.
writes() { await has_acks "$(now)"; }
has_acks() { awk -v since="$1" '$1 >= since && ++acks[$3] == 5 { n++ } END { exit n < 20 }' "$load/acks"; }
# Prints the longest wait of a record that was sent since $2.
pause() {
  writes
  awk -v what="$1" -v since="$2" -v busy="$(busy)" \
    '$1 >= since && $2 > max { max = $2 } END { print what ": the slowest write took " max " ms (" busy ")" }' "$load/acks"
}

address() { k get pod "$1" -o 'jsonpath={.status.podIP}'; }
# The node at address $1 reports a positive value for a metric that starts with $2.
reports() {
  "$box" run curl -sfk -m 5 "${scheme:-http}://$1:8080/metrics" | awk -v name="$2" 'index($0, name) == 1 && $NF > 0 { n++ } END { exit !n }'
}
leads() { reports "$1" kafka_server_replicamanager_leadercount; }
mirrors() {
  local n
  for n in 0 1 2; do reports "$(address "$release-controller-$n")" freshet_metadata_mirror_active && return; done
}
directory_id() { k exec "$1" -- sed -n 's/^directory.id=//p' /var/lib/freshet/data/meta.properties; }
quorum() { tool kafka-metadata-quorum.sh "$bootstrap" describe --status; }
has_voter() {
  local voters
  voters=$(quorum | grep CurrentVoters)
  [[ $voters == *"$1"* ]] && [ "$(grep -o directoryId <<<"$voters" | wc -l)" = 3 ]
}

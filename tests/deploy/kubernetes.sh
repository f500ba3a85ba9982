#!/usr/bin/env bash
# Installs the Helm chart on a real kubelet, and changes and damages the cluster while a client produces and consumes.
#   kubernetes.sh [STEP]...
# Without steps, it runs all of these, and then removes the box. With steps, the box stays up until the step `down`.
#   up dry-run images install load upgrade hello voter scale pods restore autoscale verify secure
# The steps `install` and `secure` start afresh. `install` uses the chart and the image of the previous release,
# or this build's with FIRST_TAG=current.
set -euo pipefail
. "$(dirname "$0")/env.sh"
chart=$root/deploy/helm/freshet
previous_commit=a0e76af5
previous=$root/target/deploy/$previous_commit
parts=$here/kubernetes
load=$STATE/load
timeout=${STEP_SECONDS:-300}
release=freshet
domain=default.svc.cluster.local
bootstrap=--bootstrap-server=$release.$domain:9092
. "$parts/functions.sh"

step_up() {
  "$box" up
  "$parts/cluster.sh"
  "$here/store.sh"
  k create secret generic store --from-literal AWS_ACCESS_KEY_ID=box --from-literal AWS_SECRET_ACCESS_KEY=box-secret >/dev/null
}

# The API server checks all fields. It only warns about the Pod Security of pod templates, so warnings are errors.
step_dry-run() {
  k label namespace default --overwrite pod-security.kubernetes.io/warn=restricted >/dev/null
  local count
  count=$(h template "$release" "$chart" --values "$parts/all-options.yaml" --set monitoring.serviceMonitor.enabled=false,monitoring.alerts.enabled=false \
    | k apply --dry-run=server --validate=strict --warnings-as-errors -f - | wc -l)
  echo "dry-run: the API server accepts the $count objects of all-options.yaml"
}

step_images() {
  local log=$STATE/log/images.log
  "$here/image.sh" "$DIST" localhost/freshet:current >"$log" 2>&1 || fail "the image build; see $log"
  "$box" run ctr -n k8s.io images import "$WORK/images/freshet.tar" >>"$log"
  if ! "$box" run podman image exists localhost/freshet:previous; then
    "$parts/previous-image.sh" "$previous_commit" "$previous" >>"$log" 2>&1 || fail "the build of the previous image; see $log"
    "$box" run ctr -n k8s.io images import "$WORK/images/previous.tar" >>"$log"
  fi
}

step_install() {
  [ ! -d "$load" ] || touch "$load/stop"
  remove_release
  local since=$SECONDS tag=${FIRST_TAG:-previous} chart=$chart
  [ "$tag" != previous ] || chart=$previous/deploy/helm/freshet
  install_release --set "image.tag=$tag"
  settle
  echo "install: 3 controllers and 2 brokers of $(of_pods '.spec.containers[0].image') are ready after $((SECONDS - since)) s"
}

step_load() {
  rm -rf "$load"
  mkdir "$load"
  "$box" spawn load java -Xmx192m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=0 \
    -Dlog4j2.configurationFile="$DIST/config/tools-log4j2.properties" -cp "$DIST/lib/*" "$parts/Load.java" "$release.$domain:9092" "$load"
  writes
  writes
  pause "load, without changes" "$(now)"
}

step_upgrade() {
  local since
  since=$(now)
  change --set image.tag=current,brokers.image=localhost/freshet:previous
  settle
  change --set brokers.image=
  settle
  [ "$(of_pods '.spec.containers[0].image')" = localhost/freshet:current ] || fail "a pod still has the previous image"
  tool kafka-features.sh "$bootstrap" upgrade --feature freshet.version=7 >/dev/null
  await mirrors
  pause "upgrade: controllers, brokers and the feature level" "$since"
}

# The guide's first message.
step_hello() {
  local received
  echo hello | k exec -i freshet-broker-0 -- kafka-console-producer.sh --bootstrap-server freshet:9092 --topic hello 2>/dev/null
  received=$(k exec freshet-broker-0 -- kafka-console-consumer.sh --bootstrap-server freshet:9092 --topic hello --from-beginning \
    --max-messages 1 --timeout-ms 60000 2>/dev/null)
  [ "$(tail -n 1 <<<"$received")" = hello ] || fail "the consumer printed: $received"
  helm_test "hello: the first message arrived"
}

step_voter() {
  local since old new pod=$release-controller-1
  since=$(now)
  old=$(directory_id "$pod")
  k delete pvc "data-$pod" --wait=false >/dev/null
  k delete pod "$pod" >/dev/null
  settle
  new=$(directory_id "$pod")
  [ -n "$new" ] && [ "$new" != "$old" ] || fail "$pod has its old directory ID $old"
  await has_voter "$new"
  pause "voter: lost its volume and is one of 3 voters with a new directory ID" "$since"
}

step_scale() {
  local since pod ready watchers=()
  # Balancing leaves a partition alone for a minute after it has moved, for example in the upgrade.
  await leads "$(address "$release-broker-0")"
  since=$(now)
  change --set brokers.replicas=5
  for pod in "$release"-broker-{2,3,4}; do
    (
      k wait --for create "pod/$pod" --timeout "${timeout}s" >/dev/null
      k wait --for condition=Ready "pod/$pod" --timeout "${timeout}s" >/dev/null
      ready=$(now)
      await leads "$(address "$pod")"
      echo "scale 2 -> 5: $pod leads partitions $((($(now) - ready + 500) / 1000)) s after it is ready (aim: 10 s; $(busy))"
    ) &
    watchers+=($!)
  done
  for pod in "${watchers[@]}"; do wait "$pod"; done
  pause "scale 2 -> 5" "$since"
  since=$(now)
  change --set brokers.replicas=1
  settle
  pause "scale 5 -> 1 (aim: 1000 ms)" "$since"
}

step_pods() {
  local since leader uid
  change --set brokers.replicas=2
  settle
  await leads "$(address "$release-broker-1")"
  leader=$(quorum | awk '/^LeaderId/ { print $2 }')
  uid=$(k get pod "$release-controller-$leader" -o 'jsonpath={.metadata.uid}')
  since=$(now)
  evict "$release-controller-$leader" >/dev/null || fail "the eviction of one controller was refused"
  [[ $(evict "$release-controller-$(((leader + 1) % 3))") == *'disruption budget'* ]] || fail "a second controller could be evicted"
  k delete pod "$release-broker-0" >/dev/null
  await is_gone "$uid"
  settle
  pause "pods: evicted the active controller and deleted a broker" "$since"
  k label node node --overwrite topology.kubernetes.io/zone=zone-a >/dev/null
  since=$(now)
  signal SIGKILL "$(k get pod "$release-broker-1" -o 'jsonpath={.status.containerStatuses[0].containerID}')"
  k delete pod "$release-broker-1" >/dev/null
  settle
  pause "pods: killed a broker and deleted its pod" "$since"
  [[ $(tool kafka-cluster.sh list-endpoints "$bootstrap" | grep '^101 ') == *' zone-a '* ]] || fail "the new pod did not take its node's zone as its rack"
}

# The nodes are frozen first, so that none can save anything before it is killed. The rest is the guide's procedure.
step_restore() {
  local since container volume old
  since=$(now)
  old=$(volumes)
  k delete pvc -l "app.kubernetes.io/name=freshet,app.kubernetes.io/instance=$release" --wait=false >/dev/null
  for container in $(of_pods '.status.containerStatuses[0].containerID'); do signal SIGSTOP "$container"; done
  k delete pod -l "app.kubernetes.io/name=freshet,app.kubernetes.io/instance=$release" --grace-period 1 >/dev/null
  change --set controllers.restoreFromMirror=true
  k delete pod -l "app.kubernetes.io/name=freshet,app.kubernetes.io/instance=$release,app.kubernetes.io/component=controller" >/dev/null
  settle
  for volume in $old; do [[ " $(volumes) " != *" $volume "* ]] || fail "$volume is still in use"; done
  pause "restore: all pods and volumes were deleted" "$since"
  since=$(now)
  change --set controllers.restoreFromMirror=false
  settle
  pause "restore: turned off again" "$since"
}

step_autoscale() {
  local since
  "$box" spawn metrics-api "$parts/metrics-api.py" "$NODE_IP" "$STATE/etc/cert.pem" "$STATE/etc/key.pem"
  k apply -f "$parts/metrics-api.yaml" >/dev/null
  since=$(now)
  change --values "$parts/autoscale.yaml"
  settle 1
  "$box" spawn burst env FRESHET_TOOL_TIER=1 timeout "$timeout" "$DIST/bin/kafka-producer-perf-test.sh" "$bootstrap" \
    --topic burst --num-records 100000 --record-size 10000 --throughput 30
  settle 3
  echo "autoscale: 1 -> 3 brokers at 300 kB/s"
  "$box" run sh -c 'kill "$(cat /run/burst.pid)"'
  settle 1
  echo "autoscale: 3 -> 1 without that load"
  change --set autoscaling.cpuUtilization=1,autoscaling.maxReplicas=2
  settle 2
  echo "autoscale: 1 -> 2 with a CPU target of 1%"
  pause autoscale "$since"
  k delete -f "$parts/metrics-api.yaml" >/dev/null
  "$box" run sh -c 'kill "$(cat /run/metrics-api.pid)"'
}

step_verify() {
  touch "$load/stop"
  await grep -Eq '^load: (passed|failed)' "$STATE/log/load.log"
  grep '^load:' "$STATE/log/load.log"
  grep -q '^load: passed' "$STATE/log/load.log" || fail "the client; see $STATE/log/load.log"
}

. "$parts/secure.sh"

step_down() { "$box" down; }

for step; do declare -F "step_$step" >/dev/null || { sed -n '2,7s/^# //p' "$0" >&2; exit 2; }; done
if [ $# -eq 0 ]; then
  set -- up dry-run images install load upgrade hello voter scale pods restore autoscale verify secure
  trap 'rm -rf "$WORK/log"; cp -a "$STATE/log" "$WORK/log"; "$box" down; echo "The logs are in $WORK/log."' EXIT
fi
for step; do
  echo "== $step ($SECONDS s)"
  "step_$step"
done
echo "Passed in $SECONDS s: $*"

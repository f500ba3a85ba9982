#!/usr/bin/env bash
# Tests the image and the Compose file in Podman, with the commands of docs/guides/containers.md: podman.sh [image | compose]...
set -euo pipefail
. "$(dirname "$0")/env.sh"
guide=$root/docs/guides/containers.md
[ $# -gt 0 ] || set -- image compose

if [ "$1" != --in-box ]; then
  mkdir -p "$WORK/s3"
  [ -x "$WORK/s3/bin/busybox" ] || (cd "$WORK/s3" && apt-get download -qq busybox-static 2>/dev/null && dpkg -x busybox-static_*.deb .)
  "$box" up
  trap '"$box" down' EXIT
  "$here/image.sh" "$DIST" localhost/freshet:latest
  "$box" run "$here/podman.sh" --in-box "$@"
  exit
fi
shift
cd "$root"

pass() { echo "ok: $*"; }
fail() {
  echo "FAILED: $*" >&2
  for container in $(podman ps --all --format '{{.Names}}'); do
    echo "--- $container" >&2
    podman logs --tail 40 "$container" >&2
  done
  exit 1
}
# expect DESCRIPTION EXPECTED ACTUAL
expect() { if [ "$2" = "$3" ]; then pass "$1"; else fail "$1: expected '$2', but got '$3'"; fi; }
# eventually SECONDS COMMAND...
eventually() {
  local deadline=$((SECONDS + $1))
  until "${@:2}" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "after $1 s: ${*:2}"
    sleep 1
  done
}

# The guide's `docker` is Podman, and `docker compose` is Docker Compose on Podman's socket.
docker() { if [ "$1" = compose ]; then docker-compose --progress quiet "${@:2}"; else podman "$@"; fi; }
export -f docker
export DOCKER_HOST=unix:///run/podman.sock

# guide HEADING [N]: runs the Nth code block (default: the first) of that section of the guide.
guide() {
  local commands
  commands=$(awk -v heading="$1" -v wanted="${2:-1}" '
    /^```/ { code = !code; if (code && section == heading) count++; next }
    !code && /^#+ / { section = $0; sub(/^#+ /, "", section) }
    code && section == heading && count == wanted' "$guide")
  [ -n "$commands" ] || fail "the guide has no code block ${2:-1} in '$1'"
  timeout 240 bash -eo pipefail -c "$commands" || fail "code block ${2:-1} in '$1'"
}

# Kafka's tools on the host, which reach the brokers through published ports.
host() { FRESHET_TOOL_TIER=1 timeout 120 "$DIST/bin/$1" --bootstrap-server "${@:2}"; }
# consume ADDRESS TOPIC COUNT: prints that many records on one line, sorted.
consume() { host kafka-console-consumer.sh "$1" --topic "$2" --from-beginning --max-messages "$3" --timeout-ms 90000 | sort -n | xargs; }
exit_codes() { podman inspect --format '{{.State.ExitCode}}' "$@" | xargs; }
has_rows() { curl -sf http://localhost:8080/iceberg/v1/namespaces/topics/tables/orders | grep -q "\"total-records\":\"$1\""; }

test_image() {
  guide 'Run one broker'
  expect 'the server runs as user 10001 without capabilities' '10001 0000000000000000' \
    "$(podman exec freshet sed -nE 's/^(Uid|CapEff):\s+(\w+).*/\2/p' /proc/1/status | xargs)"
  podman exec freshet grep -qE '^\S+ / \S+ ro,' /proc/mounts || fail 'the root file system is writable'
  podman exec freshet grep -qE '^\S+ /tmp .*noexec' /proc/mounts || fail '/tmp allows programs'
  if podman exec freshet freshet-ready 1 >/dev/null; then fail 'freshet-ready accepts a closed port'; fi
  expect 'the first message' hello "$(guide 'Run one broker' 2 | tail -n 1)"

  # These need native libraries in the tools, in the broker and in the table writer.
  host kafka-topics.sh localhost:9092 --create --topic orders --config table.enable=true --config table.value.format=json \
    --config table.lag.ms=1000
  for codec in zstd snappy lz4; do
    echo "{\"codec\":\"$codec\"}" | podman exec -i -e FRESHET_TOOL_TIER=1 freshet kafka-console-producer.sh \
      --bootstrap-server localhost:9092 --topic orders --compression-codec "$codec"
  done
  eventually 120 has_rows 3
  pass 'compressed records become rows of a table'

  podman stop freshet >/dev/null
  expect 'SIGTERM ends the server with 0' 0 "$(exit_codes freshet)"
  podman rm freshet >/dev/null
  guide 'Run one broker'
  expect 'a new container serves the old data to the host' hello "$(consume localhost:9092 hello 1)"
  guide 'Run one broker' 3
}

# The S3 server's image cannot be pulled, so this one has the same version of the program, and BusyBox as Alpine does.
build_s3_image() {
  local context=/var/tmp/s3
  mkdir -p "$context"/{bin,tmp}
  cp "$(command -v weed)" "$WORK/s3/bin/busybox" "$context/bin/"
  cp -L --parents -t "$context" /lib64/ld-linux-*   # The program uses no library, but needs the loader.
  for command in sh grep wget; do ln -s busybox "$context/bin/$command"; done
  tar -C "$context" -cf "$context.tar" .
  podman import --quiet --change 'ENV PATH=/bin' "$context.tar" localhost/s3 >/dev/null
  export S3_IMAGE=localhost/s3
}

# Podman runs health checks from systemd timers, and the box has no systemd.
run_health_checks() {
  while sleep 3; do
    for container in $(podman ps --quiet --filter health=starting --filter health=unhealthy); do
      podman healthcheck run "$container" || true
    done
  done >/dev/null 2>&1
}

test_compose() {
  build_s3_image
  podman system service --time 0 "$DOCKER_HOST" >/var/log/podman.log 2>&1 &
  run_health_checks &
  eventually 30 test -S /run/podman.sock
  export COMPOSE_FILE=deploy/compose/compose.yaml

  guide 'Run three brokers with Compose'
  pass 'the brokers are healthy'
  expect 'a client in another container reads the first message' hello "$(guide 'Run three brokers with Compose' 2 | tail -n 1)"

  host kafka-topics.sh localhost:9092 --create --topic numbers --partitions 6
  lane() { host kafka-configs.sh localhost:9092 --describe --all --topic numbers | grep -om 1 'wal.lane=[a-z0-9]*' | head -n 1; }
  expect 'new volumes use the replicated WAL' wal.lane=replicated "$(lane)"
  produce() { seq "$2" "$3" | sed 's/.*/&\t&/' | host kafka-console-producer.sh "$1" --topic numbers --reader-property parse.key=true; }
  produce localhost:9092 1 100
  guide 'Kill a broker'
  expect 'the broker was killed' 137 "$(exit_codes freshet-broker-1-1)"
  produce localhost:9093 101 200
  expect 'two brokers serve all records to the host' "$(seq 200 | xargs)" "$(consume localhost:9094 numbers 200)"
  guide 'Kill a broker' 2
  pass 'the killed broker is healthy again'

  for id in 1 2 3; do docker compose exec -T "broker-$id" rm wal/default; done
  docker compose stop
  expect 'SIGTERM ends all brokers with 0' '0 0 0' "$(exit_codes freshet-broker-{1,2,3}-1)"
  guide 'Stop the cluster'
  guide 'Run three brokers with Compose'
  expect 'the records survive down and up' "$(seq 200 | xargs)" "$(consume localhost:9092 numbers 200)"
  expect 'volumes of an earlier release use the S3 WAL' wal.lane=s3 "$(lane)"
  guide 'Stop the cluster' 2
  expect 'no volume is left' '' "$(podman volume ls --quiet)"
}

for part; do
  case $part in
    image | compose) "test_$part" ;;
    *) sed -n '2s/^# //p' "$0" >&2; exit 2 ;;
  esac
done
echo "Passed: $*"

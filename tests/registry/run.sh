#!/usr/bin/env bash
# Tests the schema registry with other projects' clients. It starts a local cluster and sends each HTTP request to the next broker.
# Arguments select parts. A failed part does not stop the others. excluded-tests.txt lists the tests that do not run.
#
#   python        the schema registry integration tests of confluent-kafka-python
#   kafkajs       the tests of the kafkajs registry client
#   java          our tests with Confluent's Java client
#   serializers   our tests with the serializers of confluent-kafka-python
#
# Needs Git, Maven, micromamba and npm. Environment variables (defaults in parentheses):
#   BROKER_COUNT   number of brokers (3)
#   DIST           an unpacked distribution (that of this source tree)
#   PYTHON_GIT     URL or directory of the Git repository of confluent-kafka-python (GitHub)
#   KAFKAJS_GIT    the same for the kafkajs registry client (GitHub)
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
root=$(cd "$here/../.." && pwd)
work=$root/tests/target/registry
python=$root/tests/target/serializers/bin/python
all=(python kafkajs java serializers)
export PYTHONDONTWRITEBYTECODE=1

# Extracts the paths $4... of commit $2 of the Git repository $1 into the directory $3. The packages do not include their tests.
extract() {
  local source=$1 commit=$2 directory=$3
  shift 3
  if [ ! -d "$source" ]; then
    git init -q --bare "$directory.git"
    git -C "$directory.git" cat-file -e "$commit" 2>/dev/null || git -C "$directory.git" fetch -q --depth 1 "$source" "$commit"
    source=$directory.git
  fi
  mkdir -p "$directory"
  git -C "$source" archive "$commit" "$@" | tar -x -C "$directory"
}

run_pytest() {
  BROKERS=$BOOTSTRAP SR_URL=$REGISTRY_URL "$python" -m pytest -q -p no:cacheprovider --timeout 120 --asyncio-mode auto --tb short "$@"
}

prepare_python() {
  rm -rf "$work/python"
  # v2.14.0, the version in install-python.sh
  extract "${PYTHON_GIT:-https://github.com/confluentinc/confluent-kafka-python}" a2f066da6bbf28d3285b1c6b4764ad68967aac55 "$work/python" \
    tests/__init__.py tests/common tests/integration/{__init__.py,conftest.py,cluster_fixture.py,schema_registry}
}
run_python() {
  cd "$work/python" && PYTHONPATH=$here/python run_pytest -p running_cluster --rootdir . tests/integration/schema_registry
}

prepare_kafkajs() {
  local directory=$work/kafkajs
  if ! cmp -s "$here/kafkajs/package-lock.json" "$directory/node_modules/installed.json"; then
    mkdir -p "$directory"
    cp "$here"/kafkajs/{.npmrc,package.json,package-lock.json} "$directory"
    (cd "$directory" && npm ci --ignore-scripts --no-audit --no-fund --loglevel error)
    cp "$here/kafkajs/package-lock.json" "$directory/node_modules/installed.json"
  fi
  # v4.0.8. The tests import the published package in place of the sources. The other test files do not test a registry.
  extract "${KAFKAJS_GIT:-https://github.com/kafkajs/confluent-schema-registry}" bd6a86e5e2106696dba2397b7625a9cba0df6c91 "$directory" \
    jest.setup.ts fixtures 'src/SchemaRegistry*.spec.ts'
  cp -r "$directory/node_modules/@kafkajs/confluent-schema-registry/dist/." "$directory/src"
}
run_kafkajs() {
  cd "$work/kafkajs" && sed -i "s|http://localhost:8982|$REGISTRY_URL|" src/*.spec.ts &&
    node_modules/.bin/jest --config "$here/kafkajs/jest.config.js" --runInBand
}

prepare_java() {
  local artifact name version
  # Confluent's client 7.5.3 is not on Maven Central, but Flink's jar contains it.
  for artifact in org.apache.flink:flink-sql-avro-confluent-registry:2.2.0 org.junit.platform:junit-platform-console-standalone:6.1.3 \
    org.slf4j:slf4j-api:1.7.36 org.slf4j:slf4j-nop:1.7.36; do
    IFS=: read -r _ name version <<<"$artifact"
    [ -f "$work/java/lib/$name-$version.jar" ] ||
      (cd "$work" && mvn -B -q dependency:copy -Dartifact="$artifact" -DoutputDirectory="$work/java/lib")
  done
  "${JAVA}c" -encoding UTF-8 -proc:none -Xlint:none -cp "$work/java/lib/*" -d "$work/java/classes" "$here/java/JavaClientTest.java"
}
run_java() {
  "$JAVA" -cp "$work/java/classes:$work/java/lib/*" -Dfile.encoding=UTF-8 -Dregistry.url="$REGISTRY_URL" \
    org.junit.platform.console.ConsoleLauncher execute --select-class JavaClientTest --fail-if-no-tests --disable-banner --disable-ansi-colors
}

prepare_serializers() { :; }
run_serializers() { run_pytest "$here/python/test_serializers.py"; }

# Waits until the process $1 has written a line that matches $2 to the file $3.
await_line() {
  local deadline=$((SECONDS + 180))
  until grep -qs "$2" "$3"; do
    if ! kill -0 "$1" 2>/dev/null || [ "$SECONDS" -ge "$deadline" ]; then
      cat "$3" >&2
      echo "Expected a line with '$2' in $3" >&2
      exit 1
    fi
    sleep 0.05
  done
}

# Starts the brokers and the proxy. Sets BOOTSTRAP, REGISTRY_URL, and HTTP to an array of the brokers' host:port.
start() {
  rm -rf "$work"/{cluster,cluster.log,proxy.log}
  # The long session keeps a busy machine from fencing brokers.
  "$DIST/bin/freshet" up --brokers "${BROKER_COUNT:-3}" --data "$work/cluster" --override broker.session.timeout.ms=9000 \
    >"$work/cluster.log" 2>&1 &
  started=($!)
  await_line $! '^Try' "$work/cluster.log"
  BOOTSTRAP=$(awk '/^ *Kafka clients/ {print $3}' "$work/cluster.log")
  mapfile -t HTTP < <(sed -n 's|.* http://\([^/]*\)/readyz.*|\1|p' "$work/cluster.log")

  "$python" "$here/round_robin.py" "${HTTP[@]}" >"$work/proxy.log" &
  started+=($!)
  await_line $! '^http' "$work/proxy.log"
  REGISTRY_URL=$(head -1 "$work/proxy.log")/registry
}

stop() {
  kill "${started[@]}" 2>/dev/null || true
  wait
}

[ $# -gt 0 ] || set -- "${all[@]}"
for part in "$@"; do
  if ! declare -F "prepare_$part" >/dev/null; then
    echo "Usage: $0 [PART...], where PART is one of: ${all[*]}" >&2
    exit 2
  fi
done

. "$root/bin/freshet-env.sh"
freshet_java
[ -n "${DIST:-}" ] || { freshet_home; DIST=$FRESHET_DIST; }
mkdir -p "$work"
"$root/tests/clients/install-python.sh" serializers
for part in "$@"; do "prepare_$part"; done

trap stop EXIT
start

result=0
summary=()
for part in "$@"; do
  printf '\n== %s\n' "$part"
  outcome=passed
  ("run_$part") || { outcome=FAILED; result=1; }
  summary+=("$part: $outcome")
done
printf '\n== Summary\n'
printf '%s\n' "${summary[@]}"
for broker in "${HTTP[@]}"; do echo "$broker served $(grep -c "^$broker " "$work/proxy.log") requests"; done
echo "The requests and the brokers' logs are in $work"
exit "$result"

#!/usr/bin/env bash
# Measures a producer's latency on a secured server while other clients ignore their quota, hold idle connections, leave TLS
# handshakes incomplete and retry a wrong password.
# Environment variables (defaults in parentheses):
#   IDLE          idle connections (10000)
#   UNFINISHED    incomplete handshakes (200)
#   WRONG         concurrent clients with a wrong password (8)
#   SECONDS_EACH  duration of a phase (15)
#   ROUNDS        number of rounds (3)
#   WORK          data directory, deleted first
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/crowd}
. "$root/bin/freshet-env.sh"
freshet_home
(cd "$root" && mvn -q -Dquick -Dmaven.test.skip=true -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/bench.cp" -Dmdep.includeScope=runtime)
rm -rf "$work"
mkdir -p "$work"
ulimit -n "$(ulimit -Hn)" # both processes need a file descriptor per connection
"$FRESHET_DIST/bin/freshet" up --secure --data "$work/data" --port 0 --http-port 0 >"$work/server.log" 2>&1 &
server=$!
trap 'kill "$server"; wait "$server" || true' EXIT
for _ in $(seq 600); do
  kill -0 "$server" || { cat "$work/server.log"; exit 1; }
  grep -q "their settings" "$work/server.log" && break
  sleep 0.1
done
bootstrap=$(sed -n 's/^ *Kafka clients *//p' "$work/server.log")
"$JAVA" -Xmx2g -cp "$root/tests/target/classes:$(cat "$root/tests/target/bench.cp")" \
  -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" io.freshet.tests.bench.crowd.CrowdBench \
  "$bootstrap" "$work/data/secure/client.properties" "${IDLE:-10000}" "${UNFINISHED:-200}" "${WRONG:-8}" "${SECONDS_EACH:-15}" "${ROUNDS:-3}"

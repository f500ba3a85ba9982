#!/usr/bin/env bash
# Measures the latency and the requests per GiB of the S3 WAL, using an S3 server in a separate process.
# Environment variables (defaults in parentheses):
#   STORES        direct: no added latency; latency: simulated S3 latency; s3, express: see README.md (direct,latency)
#   LOADS         comma-separated list of the loads in README.md (1,idle,12.5,10,100,trickle,outage)
#   SECONDS_EACH  duration of a timed load (20)
#   IDLE_SECONDS  duration of the idle load (60)
#   LINGER_MS     linger.ms of the producers (5)
#   OVERRIDES     comma-separated key=value settings for the server (none)
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory with room for a few GiB, deleted first
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/s3wal}
. "$root/bin/freshet-env.sh"
freshet_home
if [ ! -f "$root/tests/target/s3wal.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -DskipTests -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/s3wal.cp" -Dmdep.includeScope=test)
fi
rm -rf "$work"
mkdir -p "$work"
work=$(cd "$work" && pwd)
cd "$root"
path="$root/tests/target/classes:$root/tests/target/test-classes:$(cat "$root/tests/target/s3wal.cp")"
exec "$JAVA" -Xmx1g -cp "$path" -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.S3WalBench "$FRESHET_DIST" "$work" "${STORES:-direct,latency}" \
  "${LOADS:-1,idle,12.5,10,100,trickle,outage}" "${SECONDS_EACH:-20}" "${IDLE_SECONDS:-60}" "${LINGER_MS:-5}" "${OVERRIDES:-}"

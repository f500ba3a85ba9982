#!/usr/bin/env bash
# Compares the block, S3 and express WALs on stores with simulated latency: produce latency, requests per GiB and failover.
# Environment variables (defaults in parentheses):
#   PARTS           comma-separated list of the parts in README.md (lanes,fast-s3,failover-s3,failover-express)
#   MIB_PER_SECOND  the load (10)
#   SECONDS_EACH    duration of a measured load (15)
#   WARM_UP         seconds of load before a broker's first measurement (30)
#   KILLS           broker failures for each WAL (3)
#   LINGER_MS       linger.ms of the producers (0)
#   OVERRIDES       comma-separated key=value settings for the servers (none)
#   NO_BUILD        if set, reuses the compiled benchmark classes
#   WORK            data directory, deleted first
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/express}
. "$root/bin/freshet-env.sh"
freshet_home
if [ ! -f "$root/tests/target/express.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -DskipTests -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/express.cp" -Dmdep.includeScope=test)
fi
rm -rf "$work"
# The stores keep their objects in this JVM's direct memory. A small young generation keeps its pauses short.
exec "$JAVA" -Xmx512m -Xmn32m -XX:MaxDirectMemorySize=4g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
  -cp "$root/tests/target/classes:$(cat "$root/tests/target/express.cp")" -Dlog4j2.configurationFile="$root/tests/check-log4j2.properties" \
  io.freshet.tests.bench.ExpressBench "$FRESHET_DIST" "$work" "${PARTS:-lanes,fast-s3,failover-s3,failover-express}" \
  "${MIB_PER_SECOND:-10}" "${SECONDS_EACH:-15}" "${WARM_UP:-30}" "${KILLS:-3}" "${LINGER_MS:-0}" "${OVERRIDES:-}"

#!/usr/bin/env bash
# Measures the latency of a steady load with and without live views in the console.
# Environment variables (defaults in parentheses):
#   TAILS         live views of the loaded topic (10)
#   TAIL_RATE     steady load in MiB/s (5)
#   LINGER_MS     linger.ms of its producer (5)
#   SECONDS_EACH  duration of a phase (20)
#   ROUNDS        number of rounds (5)
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory, deleted first
# KAFKA_OPTS and KAFKA_HEAP_OPTS apply to the Freshet server.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/tails}
. "$root/bin/freshet-env.sh"
freshet_home
if [ ! -f "$root/tests/target/bench.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -Dmaven.test.skip=true -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/bench.cp" -Dmdep.includeScope=runtime)
fi
rm -rf "$work"
exec "$JAVA" -Xmx512m -cp "$root/tests/target/classes:$(cat "$root/tests/target/bench.cp")" \
  -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.TailsBench "$FRESHET_DIST" "$work" "${TAILS:-10}" "${TAIL_RATE:-5}" "${LINGER_MS:-5}" "${SECONDS_EACH:-20}" \
  "${ROUNDS:-5}"

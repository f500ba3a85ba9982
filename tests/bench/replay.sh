#!/usr/bin/env bash
# Measures the latency of a steady load before, during and after a replay of cold data.
# Environment variables (defaults in parentheses):
#   MIB           size of each cold topic (1024)
#   READERS       concurrent readers (4)
#   REPLAY_RATE   total read limit in MiB/s; 0 is unlimited (0)
#   TAIL_RATE     steady load in MiB/s (10)
#   LINGER_MS     linger.ms of its producer (5)
#   SECONDS_EACH  duration of the phases without a replay (20)
#   NICE          priority of the reading process (10)
#   ROUNDS        number of replays, each of a different topic (3)
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory, deleted first
# KAFKA_OPTS and KAFKA_HEAP_OPTS apply to the Freshet server.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/replay}
. "$root/bin/freshet-env.sh"
freshet_home
if [ ! -f "$root/tests/target/bench.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -Dmaven.test.skip=true -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/bench.cp" -Dmdep.includeScope=runtime)
fi
rm -rf "$work"
exec "$JAVA" -Xmx512m -cp "$root/tests/target/classes:$(cat "$root/tests/target/bench.cp")" \
  -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.ReplayBench "$FRESHET_DIST" "$work" "${MIB:-1024}" "${READERS:-4}" "${REPLAY_RATE:-0}" "${TAIL_RATE:-10}" \
  "${LINGER_MS:-5}" "${SECONDS_EACH:-20}" "${NICE:-10}" "${ROUNDS:-3}"

#!/usr/bin/env bash
# Measures the freshness of many tables and the effect of table writers on a steady load. The broker uploads once per phase.
# Environment variables (defaults in parentheses):
#   TABLES        number of tables (50)
#   TAIL_RATE     steady load in MiB/s (2)
#   SECONDS_EACH  duration of a phase (10)
#   ROUNDS        number of rounds (5)
#   LAG_MS        table.lag.ms of the loaded topic (60000)
#   WRITER        beside: a separate process; inside: the broker process; apart: a dedicated broker (beside)
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory, deleted first; a directory in /dev/shm excludes disk noise
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/tables}
. "$root/bin/freshet-env.sh"
freshet_home
if [ ! -f "$root/tests/target/bench.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -Dmaven.test.skip=true -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/bench.cp" -Dmdep.includeScope=runtime)
fi
rm -rf "$work"
exec "$JAVA" -Xmx512m -cp "$root/tests/target/classes:$(cat "$root/tests/target/bench.cp")" \
  -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.TablesBench "$FRESHET_DIST" "$work" "${TABLES:-50}" "${TAIL_RATE:-2}" "${SECONDS_EACH:-10}" "${ROUNDS:-5}" "${WRITER:-beside}" \
  "${LAG_MS:-60000}"

#!/usr/bin/env bash
# Measures how fresh many tables are. Then the latencies of a steady load without and with a table of its topic, and without and with
# writers that are far behind. Last, as a control, without and with an unrelated process of the writer's priority.
# The broker uploads once in each phase. A WORK in memory (/dev/shm/…) leaves out the noise of the disk.
# Options by environment: TABLES (50), TAIL_RATE (2 MiB/s), SECONDS_EACH (10), ROUNDS (5), LAG_MS (60000, of the loaded topic), WORK (a folder with room for the data),
# WRITER (beside: in a process beside the broker of the load, as by default; inside: in that broker's own process; apart: in a broker of its own).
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

#!/usr/bin/env bash
# Measures what live views of the console do to a steady load of producers: latencies without and with them in turn, and their ratios.
# Options by environment: TAILS (10 live views of the loaded topic), TAIL_RATE (5 MiB/s), LINGER_MS (5), SECONDS_EACH (20), ROUNDS (5),
# WORK (a folder with room for the data).
# KAFKA_OPTS and KAFKA_HEAP_OPTS reach the server.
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

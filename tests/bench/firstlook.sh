#!/usr/bin/env bash
# Measures how soon the console of a big cluster shows something after a start: its first answers, and its first paint in Chromium where
# that and tests/console/node_modules are installed (npm ci there).
# Options by environment: TOPICS (10000), READERS (2000 consumer groups), ROUNDS (3), WORK (a folder for the data).
# KAFKA_OPTS and KAFKA_HEAP_OPTS reach the server.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/firstlook}
. "$root/bin/freshet-env.sh"
freshet_home
if [ ! -f "$root/tests/target/bench.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -Dmaven.test.skip=true -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/bench.cp" -Dmdep.includeScope=runtime)
fi
browser=()
if [ -d "$root/tests/console/node_modules" ]; then browser=(node "$root/tests/console/paint.mjs"); fi
rm -rf "$work"
exec "$JAVA" -Xmx512m -cp "$root/tests/target/classes:$(cat "$root/tests/target/bench.cp")" \
  -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.FirstLookBench "$FRESHET_DIST" "$work" "${TOPICS:-10000}" "${READERS:-2000}" "${ROUNDS:-3}" "${browser[@]}"

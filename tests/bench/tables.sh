#!/usr/bin/env bash
# Measures tables on one broker: tables.sh MEASUREMENT. All but the last take about two minutes.
#   writers    rows per second of one table, with one writer and with two
#   committer  the time of a commit with 2 to 16 writers, and calculated from it for 10 and 100 brokers
#   lag        the lag of one table under a steady producer, and that producer's p99 with and without the table
#   freshness  the lag of many tables with few records
#   clients    the effect of table writers on a light load; the broker uploads once per phase
# Without an argument it runs the last two.
# Environment variables (defaults in parentheses):
#   ROWS          writers: size of the topic (2000000)
#   RATE          lag: rows per second; use half of the result of "writers" (65000)
#   LAG_MS        lag, clients: table.lag.ms of the loaded topic (10000, 60000)
#   TABLES        freshness: number of tables (50)
#   TAIL_RATE     clients: steady load in MiB/s (2)
#   ROUNDS        freshness, clients: number of rounds (5)
#   SECONDS_EACH  duration of a phase (10)
#   WRITER        beside: a separate process; inside: the broker process; apart, for clients: a dedicated broker (beside)
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory, deleted first; a directory in /dev/shm excludes disk noise
set -euo pipefail
writer=${WRITER:-beside} seconds=${SECONDS_EACH:-10}
case ${1:-} in
  writers | committer | lag)
    main=TableWritersBench own_process=true
    if [ "$writer" = inside ]; then own_process=false; fi
    arguments=("$1" "$seconds" "${ROWS:-2000000}" "${RATE:-65000}" "${LAG_MS:-10000}" "$own_process")
    ;;
  freshness | clients)
    main=TablesBench tables=0
    if [ "$1" = freshness ]; then tables=${TABLES:-50}; fi
    arguments=("$tables" "${TAIL_RATE:-2}" "$seconds" "${ROUNDS:-5}" "$writer" "${LAG_MS:-60000}")
    ;;
  "")
    "$0" freshness
    NO_BUILD=1 exec "$0" clients
    ;;
  *)
    echo "Usage: tables.sh writers|committer|lag|freshness|clients" >&2
    exit 2
    ;;
esac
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
  "io.freshet.tests.bench.$main" "$FRESHET_DIST" "$work" "${arguments[@]}"

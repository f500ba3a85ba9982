#!/usr/bin/env bash
# Compares one Freshet broker with one Apache Kafka 4.4.0 broker on this machine, and prints medians and ratios.
# Environment variables (defaults in parentheses):
#   ROUNDS        number of rounds; the order of the servers alternates (3)
#   SECONDS_EACH  duration of a timed load (20)
#   CATCHUP_MIB   data that the catch-up load writes and reads (4096)
#   LOADS         all, or a comma-separated list of the loads in README.md (all)
#   SERVERS       all, kafka or freshet (all)
#   OVERRIDES     comma-separated key=value settings for Freshet (none)
#   WORK          data directory with room for twice CATCHUP_MIB, deleted first
# KAFKA_OPTS and KAFKA_HEAP_OPTS apply to the Freshet server.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/bench}
. "$root/bin/freshet-env.sh"
freshet_home
[ -d "$root/tests/bench/kafka/target/lib" ] || mvn -q -f "$root/tests/bench/kafka/pom.xml" package
(cd "$root" && mvn -q -Dquick -Dmaven.test.skip=true -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/bench.cp" -Dmdep.includeScope=runtime)
rm -rf "$work"
exec "$JAVA" -Xmx1g -cp "$root/tests/target/classes:$(cat "$root/tests/target/bench.cp")" \
  -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.Bench "$FRESHET_DIST" "$root/tests/bench/kafka/target/lib" "$work" \
  "${ROUNDS:-3}" "${SECONDS_EACH:-20}" "${CATCHUP_MIB:-4096}" "${LOADS:-all}" "${SERVERS:-all}" "${OVERRIDES:-}"

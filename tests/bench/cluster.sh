#!/usr/bin/env bash
# Measures failover and partition moves in a Freshet cluster and in an Apache Kafka 4.4.0 cluster on this machine.
# Environment variables (defaults in parentheses):
#   GIB           size of the topic that is moved (10)
#   PARTITIONS    its number of partitions (100)
#   MOVED         half or all (half)
#   ROUNDS        number of broker failures (3)
#   SERVERS       all, kafka or freshet (all)
#   SESSION_MS    Kafka's broker.session.timeout.ms; 0 keeps its default (0)
#   WORK          data directory with room for three times GIB (less on a compressing file system), deleted first
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/cluster}
. "$root/bin/freshet-env.sh"
freshet_home
[ -d "$root/tests/bench/kafka/target/lib" ] || mvn -q -f "$root/tests/bench/kafka/pom.xml" package
(cd "$root" && mvn -q -Dquick -Dmaven.test.skip=true -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/bench.cp" -Dmdep.includeScope=runtime)
rm -rf "$work"
exec "$JAVA" -Xmx512m -cp "$root/tests/target/classes:$(cat "$root/tests/target/bench.cp")" \
  -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.cluster.ClusterBench "$FRESHET_DIST" "$root/tests/bench/kafka/target/lib" "$work" \
  "${GIB:-10}" "${PARTITIONS:-100}" "${ROUNDS:-3}" "${SERVERS:-all}" "${SESSION_MS:-0}" "${MOVED:-half}"

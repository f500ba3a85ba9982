#!/usr/bin/env bash
# Measures the table of docs/reference/performance.md: Apache Kafka 4.4.0 and each of Freshet's WALs, with default server settings. It needs 20 GiB of memory.
# Environment variables (defaults in parentheses):
#   SERVERS       columns to measure among kafka, block, replicated, express and s3 (kafka,replicated,s3)
#   PARTS         broker: throughput, CPU and latency of one broker; cluster: the same with three replicas, failover and partition moves (cluster)
#   LOADS         loads of the broker part (latency,fresh,default16,large,default1,replay,deletion)
#   ROUNDS        measured runs of each load on each server (3)
#   SECONDS_EACH  nominal duration of one producer run, which sets its number of records (6)
#   CATCHUP_MIB   data that the replay reads (3072)
#   MOVE_GIB      size of the topic of which half is moved; 0 omits the move (2)
#   KILLS         failures of each kind (2)
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory with room for 30 GiB, deleted first (tests/target/headline)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/headline}
. "$root/bin/freshet-env.sh"
freshet_home
[ -d "$root/tests/bench/kafka/target/lib" ] || mvn -q -f "$root/tests/bench/kafka/pom.xml" package
if [ ! -f "$root/tests/target/headline.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -DskipTests -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/headline.cp" -Dmdep.includeScope=test)
fi
rm -rf "$work"
work=$(realpath -m "$work")
cd "$root"
[ -x tests/target/python/bin/python ] || tests/clients/install-python.sh
unset KAFKA_HEAP_OPTS KAFKA_OPTS KAFKA_JVM_PERFORMANCE_OPTS # the figures are for the defaults
"$FRESHET_DIST/bin/freshet" train >/dev/null # a server would otherwise do that in the background
# The simulated stores keep their objects in this JVM's direct memory. A small young generation keeps its pauses short.
exec "$JAVA" -Xmx512m -Xmn32m -XX:MaxDirectMemorySize=11g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
  -cp "$root/tests/target/classes:$(cat "$root/tests/target/headline.cp")" -Dlog4j2.configurationFile="$root/tests/check-log4j2.properties" \
  io.freshet.tests.bench.HeadlineBench "$FRESHET_DIST" "$root/tests/bench/kafka/target/lib" "$work" \
  "${ROUNDS:-3}" "${SECONDS_EACH:-6}" "${CATCHUP_MIB:-3072}" "${MOVE_GIB:-2}" "${KILLS:-2}" "${SERVERS:-kafka,replicated,s3}" "${PARTS:-cluster}" \
  "${LOADS:-latency,fresh,default16,large,default1,replay,deletion}"

#!/usr/bin/env bash
# Measures the headline table: Apache Kafka 4.4.0, Freshet's block WAL and Freshet's S3 WAL, each with default server settings.
# Environment variables (defaults in parentheses):
#   SERVERS       columns to measure (kafka,block,s3)
#   PARTS         broker: throughput, CPU and latency of one broker; cluster: failover and partition moves (broker,cluster)
#   LOADS         loads of the broker part (latency,fresh,default16,large,default1,replay,deletion)
#   ROUNDS        measured runs of each load on each server (3)
#   SECONDS_EACH  nominal duration of one producer run, which sets its number of records (6)
#   CATCHUP_MIB   data that the replay reads (4096)
#   MOVE_GIB      size of the topic of which half is moved (2)
#   KILLS         number of broker failures; the median is reported (1)
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory with room for 30 GiB, deleted first (tests/target/headline)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/headline}
. "$root/bin/freshet-env.sh"
freshet_home
[ -d "$root/tests/bench/kafka/target/lib" ] || mvn -q -f "$root/tests/bench/kafka/pom.xml" package
if [ ! -f "$root/tests/target/s3wal.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -DskipTests -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/s3wal.cp" -Dmdep.includeScope=test)
fi
rm -rf "$work"
unset KAFKA_HEAP_OPTS KAFKA_OPTS KAFKA_JVM_PERFORMANCE_OPTS # the figures are for the defaults
path="$root/tests/target/classes:$root/tests/target/test-classes:$(cat "$root/tests/target/s3wal.cp")"
exec "$JAVA" -Xmx512m -cp "$path" -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.HeadlineBench "$FRESHET_DIST" "$root/tests/bench/kafka/target/lib" "$path" "$work" \
  "${ROUNDS:-3}" "${SECONDS_EACH:-6}" "${CATCHUP_MIB:-4096}" "${MOVE_GIB:-2}" "${KILLS:-1}" "${SERVERS:-kafka,block,s3}" "${PARTS:-broker,cluster}" \
  "${LOADS:-latency,fresh,default16,large,default1,replay,deletion}"

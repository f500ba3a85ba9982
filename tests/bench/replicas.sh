#!/usr/bin/env bash
# Measures the replicated WAL on three and six nodes in three racks, with throttled disks. It needs gcc and 10 GiB of memory.
# Environment variables (defaults in parentheses):
#   SERVERS       kafka, or Freshet with that value of wal.replicated.copies (kafka,3,2)
#   PARTS         throughput, slow: latency beside a slow replica, departures: failover and leaving (throughput,slow,departures)
#   DISK_MIB      throughput of one disk in MiB/s (4)
#   SECONDS_EACH  duration of a measurement (15)
#   OVERRIDES     further settings of Freshet, as KEY=VALUE,...
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory, deleted first (tests/target/replicas)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=$(realpath -m "${WORK:-$root/tests/target/replicas}")
. "$root/bin/freshet-env.sh"
freshet_home
if [ ! -f "$root/tests/target/replicas.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -DskipTests -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/replicas.cp" -Dmdep.includeScope=test)
fi
rm -rf "$work"
mkdir -p "$work"
gcc -O2 -Wall -shared -fPIC -o "$work/volume.so" "$root/tests/bench/volume.c"
# The servers inherit these. With one JIT compiler, six of them fit on two cores and need little warm-up.
export LD_PRELOAD=$work/volume.so KAFKA_JVM_PERFORMANCE_OPTS=-XX:TieredStopAtLevel=1
# The simulated store keeps its objects in this JVM's direct memory. A small young generation keeps its pauses short.
exec "$JAVA" -Xmx512m -Xmn32m -XX:MaxDirectMemorySize=4g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
  -cp "$root/tests/target/classes:$(cat "$root/tests/target/replicas.cp")" -Dlog4j2.configurationFile="$root/tests/check-log4j2.properties" \
  io.freshet.tests.bench.cluster.ReplicasBench "$FRESHET_DIST" "$work" "${SERVERS:-kafka,3,2}" "${PARTS:-throughput,slow,departures}" \
  "${DISK_MIB:-4}" "${SECONDS_EACH:-15}" "${OVERRIDES:-}"

#!/usr/bin/env bash
# Measures a broker's CPU time per GiB, in total and by thread, with a load generator that needs little CPU.
# Environment variables (defaults in parentheses):
#   SERVERS       kafka; block: the block WAL; s3: the S3 WAL over TLS; sdk: the same with client=sdk; baseline: the S3 WAL of
#                 BASELINE (kafka,block,s3,sdk, and baseline if BASELINE is set)
#   LOADS         produce; replay; gets: plain GETs of the replayed objects, for s3 and sdk (produce,replay,gets)
#   BASELINE      an unpacked distribution to compare with
#   WARM_UP_S     maximum warm-up of produce; reads get a third of it (30)
#   SECONDS_EACH  measured duration of produce; reads get half of it, rounded up to whole passes (14)
#   PRODUCERS     connections, each with five requests in flight (16)
#   PARTITIONS    partitions of each topic; a request has one batch for each (16)
#   BATCH_KIB     records of 1 KiB in a batch (64)
#   REPLAY_MIB    size of the replayed topic, which should exceed the block cache (1536)
#   RETAINED_MIB  retention of the other topic, which should exceed the tail cache (1024)
#   OVERRIDES     Freshet settings, as key=value separated by spaces
#   JFR           if set, writes a flight recording of each measurement to WORK/SERVER-LOAD.jfr
#   DIST          the distribution to measure (built from this tree)
#   KAFKA_LIB     the directory with Kafka's jars (resolved by Maven)
#   BENCH_CLASSES the class path of the compiled benchmark classes (built from this tree)
#   WORK          data directory with room for 20 GiB, deleted first (tests/target/capacity)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
. "$root/bin/freshet-env.sh"
export SERVERS=${SERVERS:-kafka,block,s3,sdk${BASELINE:+,baseline}} LOADS=${LOADS:-produce,replay,gets}
export WARM_UP_S=${WARM_UP_S:-30} SECONDS_EACH=${SECONDS_EACH:-14}
export PRODUCERS=${PRODUCERS:-16} PARTITIONS=${PARTITIONS:-16} BATCH_KIB=${BATCH_KIB:-64}
export REPLAY_MIB=${REPLAY_MIB:-1536} RETAINED_MIB=${RETAINED_MIB:-1024} WORK=${WORK:-$root/tests/target/capacity}
# Fixed sizes keep the replay out of the caches on a machine with much memory.
export KAFKA_HEAP_OPTS=${KAFKA_HEAP_OPTS:--Xms512m -Xmx1g -XX:MaxDirectMemorySize=3g}
export AWS_EC2_METADATA_DISABLED=true
[[ $SERVERS != *baseline* ]] || [ -d "${BASELINE:-/nonexistent}/lib" ] || freshet_fail "set BASELINE to an unpacked distribution"
freshet_java
if [ -z "${DIST:-}" ]; then
  freshet_home
  export DIST=$FRESHET_DIST
fi
if [[ $SERVERS == *kafka* ]] && [ -z "${KAFKA_LIB:-}" ]; then
  export KAFKA_LIB=$root/tests/bench/kafka/target/lib
  [ -d "$KAFKA_LIB" ] || mvn -q -f "$root/tests/bench/kafka/pom.xml" package
fi
[ -n "${BENCH_CLASSES:-}" ] || (cd "$root" && mvn -q -Dquick -DskipTests -pl tests -am test-compile)
rm -rf "$WORK"
# The direct memory holds the bucket: both topics, and the objects that await deletion.
exec "$JAVA" -Xmx512m -XX:+UseSerialGC -XX:MaxDirectMemorySize=$((REPLAY_MIB + RETAINED_MIB + 7168))m \
  -cp "$DIST/lib/*:${BENCH_CLASSES:-$root/tests/target/classes}:$root/tests/kit/target/classes" -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.CapacityBench

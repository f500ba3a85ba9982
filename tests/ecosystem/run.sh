#!/usr/bin/env bash
# Runs programs of Kafka's ecosystem against three brokers of this distribution, kills one of them, and compares what came out with what
# went in. Without arguments all of them, one after the other, which takes some ten minutes; arguments choose.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
. "$root/bin/freshet-env.sh"
freshet_home
[ $# = 0 ] && set -- connect debezium flink mirrormaker spark spring
kafka="$root/tests/bench/kafka"
[ -d "$kafka/target/lib" ] || mvn -q -f "$kafka/pom.xml" package
modules=$(IFS=,; echo "$*")
exec mvn -B -ntp -T1 -f "$root/tests/ecosystem/pom.xml" -pl "$modules" -am --fail-at-end test \
  -Dfreshet.dist="$FRESHET_DIST" -Dkafka.lib="$kafka/target/lib"

#!/usr/bin/env bash
# Usage: tests/bad-day.sh FIRST_SEED [COUNT]
# Runs random overlapping faults on Apache Kafka and on Freshet, and prints each plan and its checks. The exit code is 1 if a seed fails.
# It needs gcc, iproute2, and root or user namespaces.
# Environment variables (defaults in parentheses):
#   MODE      both, freshet to use fixed bounds instead of Kafka, or plan to print the plans without running them (both)
#   DIST      an unpacked distribution to test (this build)
#   NO_BUILD  if set, reuses the compiled tests
#   WORK      the directory that keeps Kafka's results and the logs of failed seeds (tests/target/bad-day)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
if ! [[ "${MODE:=both} $*" =~ ^(both|freshet|plan)\ [0-9]+(\ [0-9]+)?$ ]]; then
  echo "Usage: [MODE=both|freshet|plan] $0 FIRST_SEED [COUNT]" >&2
  exit 2
fi
target=$root/tests/target
if [ -z "${NO_BUILD:-}" ] || [ ! -f "$target/host.classpath" ]; then
  (cd "$root" && mvn -B -ntp -q -Dquick -DskipTests -pl tests -am package)
fi
dist=$(realpath "${DIST:-$(echo "$root"/bin/target/freshet-*/freshet-*)}")
work=$(realpath -m "${WORK:-$target/bad-day}")
mkdir -p "$work"
jit=(-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m)
export KAFKA_JVM_PERFORMANCE_OPTS=${KAFKA_JVM_PERFORMANCE_OPTS-${jit[*]}} AWS_EC2_METADATA_DISABLED=true
cd "$root/tests"
exec java -Xmx1g -XX:+UseSerialGC -XX:-UsePerfData "${jit[@]}" -Dfreshet.dist="$dist" -Dlog4j2.configurationFile="$root/tests/check-log4j2.properties" \
  -cp "$target/test-classes:$target/classes:$(cat "$target/host.classpath")" io.freshet.tests.random.BadDay "$MODE" "$work" "$1" "${2:-1}"

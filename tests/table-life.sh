#!/usr/bin/env bash
# Usage: tests/table-life.sh FIRST_SEED [COUNT]
# Draws the life of a table from each seed: drifting records, changed settings, repairs, erasure, retention, maintenance and a crash.
# After each step, PyIceberg's rows must equal those of a model. A failed seed prints its steps and the difference, and the exit code is 1.
# Environment variables (defaults in parentheses):
#   STEPS  the number of steps of a life, at least 4; a seed draws another life with another number (14)
#   DIST   an unpacked distribution to test; skips the build, so the tests must be compiled (this build)
#   WORK   the directory that keeps the tables and logs of a failed run (tests/target/table-life)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
if ! [[ "$*" =~ ^[0-9]+(\ [0-9]+)?$ ]]; then
  echo "Usage: [STEPS=N] $0 FIRST_SEED [COUNT]" >&2
  exit 2
fi
if [ -z "${DIST:-}" ]; then
  (cd "$root" && mvn -B -ntp -q -Dquick -DskipTests -pl tests -am package)
  DIST=$(echo "$root"/bin/target/freshet-*/freshet-*)
fi
"$root/tests/clients/install-python.sh" pyiceberg
target=$root/tests/target
mkdir -p "${WORK:=$target/table-life}"
DIST=$(readlink -f "$DIST")
WORK=$(readlink -f "$WORK")
jit=(-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m)
export KAFKA_JVM_PERFORMANCE_OPTS=${KAFKA_JVM_PERFORMANCE_OPTS-${jit[*]}}
export AWS_EC2_METADATA_DISABLED=true GCE_METADATA_HOST=127.0.0.1:1 AZURE_POD_IDENTITY_AUTHORITY_HOST=http://127.0.0.1:1
export AZURE_AUTHORITY_HOST=https://127.0.0.1:1 AZURE_TOKEN_CREDENTIALS=prod CLOUDSDK_CONFIG=/nonexistent
cd "$root/tests"
exec java -Xmx1g -XX:+UseSerialGC "${jit[@]}" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
  -Dfreshet.dist="$DIST" -Dfreshet.life.steps="${STEPS:-14}" -Dlog4j2.configurationFile=check-log4j2.properties \
  -cp "$target/test-classes:$target/classes:$(cat "$target/host.classpath")" \
  io.freshet.tests.life.TableLife "$WORK" "$1" "${2:-1}"

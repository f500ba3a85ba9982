#!/usr/bin/env bash
# Compares a consumer's cold read from a store with simulated S3 latency with direct parallel downloads of the same objects.
# Environment variables (defaults in parentheses):
#   MIB           size of the topic (1024)
#   ROUNDS        number of comparisons (3)
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory with room for three times MIB, deleted first
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/coldread}
. "$root/bin/freshet-env.sh"
freshet_home
if [ ! -f "$root/tests/target/s3wal.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -DskipTests -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/s3wal.cp" -Dmdep.includeScope=test)
fi
rm -rf "$work"
path="$root/tests/target/classes:$root/tests/target/test-classes:$(cat "$root/tests/target/s3wal.cp")"
exec "$JAVA" -Xmx1g -XX:MaxDirectMemorySize=1g -cp "$path" -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.ColdReadBench "$FRESHET_DIST" "$path" "$work" "${MIB:-1024}" "${ROUNDS:-3}"

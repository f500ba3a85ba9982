#!/usr/bin/env bash
# Compares a consumer's cold read from a store with simulated S3 latency with direct parallel downloads of the same objects.
# Environment variables (defaults in parentheses):
#   MIB           size of the topic (1024)
#   PARTITIONS    partitions of the topic (4)
#   PARTS         replay: the whole topic, compared with downloads; first: single fetches at random offsets (replay,first)
#   ROUNDS        rounds of each part, each on a newly started broker (3)
#   KEEP          if set, reuses the data that an earlier run with the same MIB and PARTITIONS left in WORK
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory with room for MIB plus 2 GiB, deleted first unless it is reused (tests/target/coldread)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/coldread}
. "$root/bin/freshet-env.sh"
freshet_home
if [ ! -f "$root/tests/target/s3wal.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -DskipTests -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/s3wal.cp" -Dmdep.includeScope=test)
fi
[ -n "${KEEP:-}" ] && [ -f "$work/filled" ] || rm -rf "$work"
path="$root/tests/target/classes:$root/tests/target/test-classes:$(cat "$root/tests/target/s3wal.cp")"
exec "$JAVA" -Xmx1g -XX:MaxDirectMemorySize=1g -cp "$path" -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" \
  io.freshet.tests.bench.ColdReadBench "$FRESHET_DIST" "$work" "${MIB:-1024}" "${PARTITIONS:-4}" "${ROUNDS:-3}" "${PARTS:-replay,first}"

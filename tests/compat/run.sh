#!/usr/bin/env bash
# Sends the same odd requests to Freshet and to Apache Kafka 4.4.0 (from Maven Central), both on this machine, and shows
# where their responses differ. Lines with '<' are Kafka's, with '>' Freshet's. Options by environment: WORK, KAFKA_LIB.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/compat}
lib=${KAFKA_LIB:-$root/tests/bench/kafka/target/lib}
. "$root/bin/freshet-env.sh"
freshet_home
[ -d "$lib" ] || mvn -q -f "$root/tests/bench/kafka/pom.xml" package
(cd "$root" && mvn -q -Dquick -Dmaven.test.skip=true -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/compat.cp" -Dmdep.includeScope=runtime)
rm -rf "$work"
mkdir -p "$work"
"$JAVA" -Xmx256m -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" -Dfreshet.dist="$FRESHET_DIST" \
  -cp "$root/tests/target/classes:$(cat "$root/tests/target/compat.cp")" io.freshet.tests.compat.ErrorScript "$lib" "$work"
echo "$(wc -l < "$work/kafka.txt") cells"
diff "$work/kafka.txt" "$work/freshet.txt" && echo "no differences"

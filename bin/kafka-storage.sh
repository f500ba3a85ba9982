#!/usr/bin/env bash
# Formats and inspects a node's metadata directory.
# Usage: kafka-storage.sh random-uuid | format -t CLUSTER_ID -c server.properties | info -c server.properties
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
. "$here/freshet-env.sh"
freshet_home
freshet_log_opts "$FRESHET_DIST/config/tools-log4j2.properties"
freshet_native_opts
freshet_tool_opts $JDK_OPTS ${KAFKA_HEAP_OPTS:--Xmx256M} ${KAFKA_OPTS:-} "${LOG_OPTS[@]}"
exec "$JAVA" "${TOOL_OPTS[@]}" ${NATIVE_OPTS[@]+"${NATIVE_OPTS[@]}"} \
  -cp "${CLASSPATH:+$CLASSPATH:}$FRESHET_DIST/lib/*" io.freshet.cli.KafkaStorage "$@"

#!/usr/bin/env bash
# Runs one of Kafka's tools on the tools' class path. Supports the options and environment variables of Kafka's script: CLASSPATH,
# JAVA_HOME, JMX_PORT, LOG_DIR and KAFKA_{HEAP,JVM_PERFORMANCE,GC_LOG,JMX,LOG4J}_OPTS, KAFKA_OPTS, KAFKA_DEBUG.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/freshet-env.sh"
freshet_home
log_dir=${LOG_DIR:-$FRESHET_DIST/logs}
name=tool
daemon=no
while [ $# -gt 0 ]; do
  case $1 in
    -name) name=$2; shift 2 ;;
    -loggc)
      mkdir -p "$log_dir"
      KAFKA_GC_LOG_OPTS=${KAFKA_GC_LOG_OPTS:--Xlog:gc*:file=$log_dir/$name-gc.log:time,tags:filecount=10,filesize=100M}
      shift ;;
    -daemon) daemon=yes; shift ;;
    *) break ;;
  esac
done
if [ $# -eq 0 ]; then
  echo "USAGE: $0 [-daemon] [-name servicename] [-loggc] classname [opts]" >&2
  exit 1
fi
[ "$1" != kafka.admin.ConfigCommand ] || set -- org.apache.kafka.tools.ConfigCommand "${@:2}" # its name before Kafka 4.4
freshet_log_opts "$FRESHET_DIST/config/tools-log4j2.properties"
freshet_env_opts
freshet_native_opts /tools
freshet_plain_files "$@"
freshet_tool_opts $JDK_OPTS ${KAFKA_HEAP_OPTS:--Xmx256M} -XX:TieredStopAtLevel="${FRESHET_TOOL_TIER:-4}" -Dkafka.logs.dir="$log_dir" \
  ${ENV_OPTS[@]+"${ENV_OPTS[@]}"} "${LOG_OPTS[@]}" ${KAFKA_JVM_PERFORMANCE_OPTS:-} ${KAFKA_OPTS:-}
command=("$JAVA" "${TOOL_OPTS[@]}" ${NATIVE_OPTS[@]+"${NATIVE_OPTS[@]}"}
  -cp "${CLASSPATH:+$CLASSPATH:}$FRESHET_DIST/lib/tools/*" "${PLAIN_ARGUMENTS[@]}")
if [ "$daemon" = yes ]; then
  mkdir -p "$log_dir"
  # The group opens the output file before the fork, so the file exists when this script returns.
  { nohup "${command[@]}" </dev/null & } >"$log_dir/$name.out" 2>&1
else
  exec "${command[@]}"
fi

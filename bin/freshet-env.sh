# Functions shared by the other scripts, which source this file.

unset NODE_LOG_FORMAT NODE_MEMORY_OPTS NATIVE_OPTS # set below, never by the environment
JDK_OPTS='--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow'

# Prints the message $2 of level $1 to standard error, in the format of the log.
freshet_say() {
  if [ "${NODE_LOG_FORMAT:-}" = json ]; then
    local text=${2//\\/\\\\}
    text=${text//\"/\\\"}
    printf '{"timestamp":"%s","level":"%s","thread":"main","logger":"stderr","message":"%s"}\n' \
      "$(date -u +%Y-%m-%dT%H:%M:%S.000Z)" "$1" "${text//[[:cntrl:]]/ }" >&2
  else
    echo "$2" >&2
  fi
}

freshet_fail() {
  freshet_say ERROR "freshet: $1"
  exit 1
}

# Prints $1 in lower case, without spaces and quotes.
freshet_word() {
  [ -z "$1" ] || printf '%s' "$1" | tr -d "[:space:]\"'" | tr '[:upper:]' '[:lower:]'
}

# Sets JAVA, and its versions JAVA_BUILD (25.0.3+9) and JAVA_RELEASE (25).
freshet_java() {
  if [ -n "${JAVA_HOME:-}" ]; then JAVA="$JAVA_HOME/bin/java"; else JAVA=java; fi
  if ! command -v "$JAVA" >/dev/null 2>&1; then
    echo "freshet: Java not found (tried '$JAVA'); install JDK 25 or newer, or set JAVA_HOME" >&2
    exit 1
  fi
  JAVA_BUILD=$(freshet_java_version)
  JAVA_RELEASE=${JAVA_BUILD%%[.+-]*}
  if [ "$JAVA_RELEASE" -lt 25 ] 2>/dev/null; then
    freshet_fail "'$JAVA' is Java $JAVA_BUILD; install JDK 25 or newer, or set JAVA_HOME"
  fi
}

# Prints the version of the source tree $1.
freshet_version() {
  sed -n 's|.*<revision>\(.*\)</revision>.*|\1|p' "$1/pom.xml"
}

# Sets JAVA and FRESHET_DIST, the directory that contains lib/. In a source tree, it first builds the distribution of the current
# version if that is missing or older than the sources. Distributions of other versions are ignored.
freshet_home() {
  freshet_java
  local bin root
  bin=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
  root=$(cd "$bin/.." && pwd)
  if [ -d "$root/lib" ]; then
    FRESHET_DIST=$root
    return
  fi
  local name archive
  name=freshet-$(freshet_version "$root")
  archive=$root/bin/target/$name.tgz
  FRESHET_DIST=$root/bin/target/$name/$name
  if [ ! -f "$archive" ] || [ ! -d "$FRESHET_DIST/lib" ] || freshet_stale "$root" "$archive" "$root/tests"; then
    freshet_build "$root"
  fi
  # `freshet query` and the benchmarks download libraries with Maven, which only the wrapper may have installed.
  for bin in "${MAVEN_USER_HOME:-${HOME:-}/.m2}"/wrapper/apache-maven-*/bin; do
    [ ! -d "$bin" ] || PATH=$PATH:$bin
  done
}

# Succeeds if a source file below $1 is newer than the file $2. The directory $3, if given, is ignored.
freshet_stale() {
  [ -n "$(find "$1" \( -path '*/target' -o -path "${3:-}" \) -prune -o \( -path '*/src/main/*' -o -path '*/src/harness/*' -o -name pom.xml -o -path "$1/config/*" \) -type f -newer "$2" -print -quit)" ]
}

# Runs Maven in the source tree $1 with the arguments $2..., through the wrapper if Maven is not installed.
freshet_maven() (
  cd "$1"
  if command -v mvn >/dev/null 2>&1; then mvn "${@:2}"; else ./mvnw "${@:2}"; fi
)

freshet_build() {
  local log="$1/bin/target/build.log"
  mkdir -p "$1/bin/target"
  # Maven keeps the copy of a removed resource, and an outdated service entry breaks ServiceLoader.
  rm -rf "$1"/*/target/classes/META-INF/services
  echo "Building the distribution (first use, or the sources have changed); this takes a minute or two." >&2
  if ! (freshet_maven "$1" -B -Dquick -Dmaven.test.skip=true -Dstyle.color=never -pl bin -am package 2>&1 | tee "$log" |
      grep --line-buffered -E '^\[INFO\] (Building Freshet|BUILD)|^\[ERROR\]|^mvnw:' |
      while IFS= read -r line; do echo "  ${line#\[INFO\] }" >&2; done
      exit "${PIPESTATUS[0]}"); then
    echo "freshet: the build failed; the full output is in $log" >&2
    exit 1
  fi
  rm -rf "$FRESHET_DIST/cache"
}

# Prints the JDK's full version. Reads the release file if there is one, which is faster than starting a JVM.
freshet_java_version() {
  local home=${JAVA_HOME:-} key value found=
  if [ -z "$home" ]; then
    home=$(readlink -f "$(command -v "$JAVA")") || home=
    home=${home%/bin/java}
  fi
  if [ -r "$home/release" ]; then
    while IFS='=' read -r key value; do
      value=${value%\"}
      value=${value#\"}
      case $key in
        JAVA_RUNTIME_VERSION) found=$value ;;
        JAVA_VERSION) found=${found:-$value} ;;
      esac
    done <"$home/release"
  fi
  if [ -z "$found" ]; then
    found=$("$JAVA" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p' | head -n 1)
  fi
  echo "$found"
}

# Sets LOG_OPTS, the JVM's logging options: KAFKA_LOG4J_OPTS if set, otherwise the configuration file $1.
freshet_log_opts() {
  case " ${KAFKA_LOG4J_OPTS:-} " in
    "  ") LOG_OPTS=(-Dlog4j2.configurationFile="$1") ;;
    *-Dlog4j.configuration=*)
      echo "freshet: KAFKA_LOG4J_OPTS specifies a Log4j 1 configuration, which is ignored; use a Log4j 2 configuration: -Dlog4j2.configurationFile=FILE" >&2
      LOG_OPTS=(-Dlog4j2.configurationFile="$1") ;;
    *) LOG_OPTS=(${KAFKA_LOG4J_OPTS}) ;;
  esac
}

# Sets ENV_OPTS from JMX_PORT, KAFKA_JMX_OPTS, KAFKA_GC_LOG_OPTS and KAFKA_DEBUG, as Kafka's scripts do.
freshet_env_opts() {
  ENV_OPTS=(${KAFKA_JMX_OPTS:-} ${KAFKA_GC_LOG_OPTS:-})
  if [ -n "${JMX_PORT:-}" ]; then
    if [ -z "${KAFKA_JMX_OPTS:-}" ]; then
      ENV_OPTS+=(-Dcom.sun.management.jmxremote=true -Dcom.sun.management.jmxremote.authenticate=false
        -Dcom.sun.management.jmxremote.ssl=false)
    fi
    ENV_OPTS+=(-Dcom.sun.management.jmxremote.port="$JMX_PORT")
    case ${KAFKA_JMX_OPTS:-} in
      *jmxremote.rmi.port=*) ;;
      *) ENV_OPTS+=(-Dcom.sun.management.jmxremote.rmi.port="$JMX_PORT") ;;
    esac
  fi
  if [ -n "${KAFKA_DEBUG:-}" ]; then
    ENV_OPTS+=(${JAVA_DEBUG_OPTS:--agentlib:jdwp=transport=dt_socket,server=y,suspend=${DEBUG_SUSPEND_FLAG:-n},address=${JAVA_DEBUG_PORT:-5005}})
  fi
}

# Prints the arguments of all running Freshet JVMs, separated by spaces. A container may have no ps, and macOS has no /proc.
freshet_running_arguments() {
  if [ -r /proc/self/cmdline ]; then
    cat /dev/null $(grep -lszxF io.freshet.cli.Freshet /proc/[0-9]*/cmdline) | tr '\0' ' '
  else
    ps -A -ww -o args= | grep ' io\.freshet\.cli\.Freshet ' | tr '\n' ' '
  fi 2>/dev/null || true
}

# Sets TOOL_OPTS to the JVM options $@, without those that a tool must not share with a running server: agents, ports, log files and
# the initial heap. A command that runs in the server's container inherits all its variables.
freshet_tool_opts() {
  TOOL_OPTS=()
  local option servers=unknown
  for option in "$@"; do
    case $option in
      -javaagent:* | -agentlib:* | -agentpath:* | -Xrunjdwp:* | -Dcom.sun.management.*port=* | -Dcom.sun.management.config.file=* | \
        -Xlog:gc* | -Xlog:*file=* | -Xloggc:* | -XX:StartFlightRecording* | -Xm[sn]* | -XX:InitialRAMPercentage=*)
        [ "$servers" != unknown ] || servers=$(freshet_running_arguments)
        [[ $servers != *" $option "* ]] || continue ;;
    esac
    TOOL_OPTS+=("$option")
  done
}

# Sets NATIVE_OPTS, which make the JVM load the libraries that `freshet unpack-natives` wrote, if there are any. These options go
# last, because they extend the user's java.library.path. $1 is /tools for Kafka's tools.
freshet_native_opts() {
  NATIVE_OPTS=()
  local directory=${FRESHET_NATIVE_DIR:-$FRESHET_DIST/lib/native} jar option
  local path=${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}/usr/java/packages/lib:/usr/lib64:/lib64:/lib:/usr/lib
  if [ -z "${FRESHET_NATIVE_DIR:-}" ] && [ ! -d "$directory" ]; then
    return
  fi
  [ -r "$directory/jars.txt" ] || freshet_fail "$directory has no native libraries; run 'freshet unpack-natives $directory'"
  while read -r jar; do
    [ -e "$FRESHET_DIST/lib/$jar" ] ||
      freshet_fail "the native libraries in $directory are from another version; run 'freshet unpack-natives $directory'"
  done <"$directory/jars.txt"
  [[ $directory == /* ]] || directory=$PWD/$directory
  directory+=${1:-}
  for option in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${KAFKA_JVM_PERFORMANCE_OPTS:-} ${KAFKA_OPTS:-}; do
    case $option in -Djava.library.path=*) path=${option#*=} ;; esac
  done
  NATIVE_OPTS=(-Djava.library.path="$directory:$path" -Dfreshet.native.dir="$directory"
    -Dorg.xerial.snappy.lib.path="$directory" -Dorg.sqlite.lib.path="$directory")
}

# Prepares freshet_server_jvm for a process that runs one node with the given arguments: sets NODE_MEMORY_OPTS and NODE_LOG_FORMAT.
freshet_node() {
  NODE_LOG_FORMAT=$(freshet_word "${FRESHET_LOG_FORMAT:-}")
  case $NODE_LOG_FORMAT in
    '' | text | json) ;;
    *) freshet_fail "FRESHET_LOG_FORMAT is '$FRESHET_LOG_FORMAT'; set it to text or json" ;;
  esac
  . "$(dirname "${BASH_SOURCE[0]}")/freshet-memory.sh"
  if [ -z "${KAFKA_HEAP_OPTS:-}" ]; then freshet_memory_opts "$@"; else freshet_direct_memory_opts "$@"; fi
}

# Sets SERVER_JVM, the server's JVM options. KAFKA_HEAP_OPTS and KAFKA_OPTS work as in Kafka. Also sets FIXED_JVM, the options
# that no variable changes.
# G1NewSizePercent: with a pause goal of 20 ms, G1 would shrink the young generation to 5% of the heap and collect many times
# per second. Few objects survive an append, so fewer and larger collections cost less.
# Inlining: by default, the JIT compiler copies the deep request path into many methods, and compiles them again for each new kind
# of client. These limits halve its CPU time after a start.
freshet_server_jvm() {
  FRESHET_LOG_CONFIG=${FRESHET_LOG_CONFIG:-$FRESHET_DIST/config/log4j2.properties}
  FIXED_JVM=(-XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent
    -XX:+UnlockExperimentalVMOptions -XX:G1NewSizePercent=20
    -XX:MaxInlineLevel=9 -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000
    -XX:+ExitOnOutOfMemoryError -Djava.awt.headless=true
    --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED --add-opens=java.base/java.nio=ALL-UNNAMED
    -Dio.netty.tryReflectionSetAccessible=true -Dio.netty.maxDirectMemory=0 $JDK_OPTS)
  SERVER_JVM=(${NODE_MEMORY_OPTS:-${KAFKA_HEAP_OPTS:--Xms512m -Xmx1g -XX:MaxDirectMemorySize=3g}}
    "${FIXED_JVM[@]}" -Dkafka.logs.dir="${LOG_DIR:-$FRESHET_DIST/logs}")
  # A peer that restarts may have a new address. The security property networkaddress.cache.ttl takes precedence.
  [[ "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" == *sun.net.inetaddr.ttl=* ]] || SERVER_JVM+=(-Dsun.net.inetaddr.ttl=5)
  if [ "${NODE_LOG_FORMAT:-}" = json ] && [[ ${KAFKA_LOG4J_OPTS:-} != *onfigurationFile=* ]]; then
    LOG_OPTS=(${KAFKA_LOG4J_OPTS:-} -Dfreshet.log.printed=true
      -Dlog4j2.configurationFile="$FRESHET_LOG_CONFIG,$FRESHET_DIST/config/log4j2-json.properties")
  else
    freshet_log_opts "$FRESHET_LOG_CONFIG"
  fi
  freshet_env_opts
  SERVER_JVM+=(${ENV_OPTS[@]+"${ENV_OPTS[@]}"} ${KAFKA_JVM_PERFORMANCE_OPTS:-} ${KAFKA_OPTS:-} ${NATIVE_OPTS[@]+"${NATIVE_OPTS[@]}"})
}

# Sets PLAIN_ARGUMENTS to the arguments. Kafka's tools cannot read files with a byte-order mark or in UTF-16, so such a file is
# replaced by a pipe that supplies the text in UTF-8. This applies only to the values of options such as --command-config.
freshet_plain_files() {
  PLAIN_ARGUMENTS=()
  local argument option='' convert fd=20
  for argument in "$@"; do
    case $option in
      --*file* | --*config*)
        if [ -f "$argument" ]; then
          case $(head -c 3 "$argument" | od -An -tx1 | tr -d '[:space:]') in
            efbbbf) convert='tail -c +4' ;;
            fffe* | feff*) convert='iconv -f UTF-16 -t UTF-8' ;;
            *) convert= ;;
          esac
          if [ -n "$convert" ]; then
            while [ -e /dev/fd/$fd ]; do fd=$((fd + 1)); done # Bash 3.2 cannot allocate a descriptor
            eval "exec $fd< <($convert \"\$argument\")"
            argument=/dev/fd/$fd
          fi
        fi ;;
    esac
    PLAIN_ARGUMENTS+=("$argument")
    option=$argument
  done
}

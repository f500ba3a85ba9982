# Finds and creates the class archive, which shortens the startup. It is the JDK's ahead-of-time cache.
# The functions need the variables that freshet_server_jvm sets.

# Succeeds if the paths $@ exist, and only root and this user can change them. A sticky directory protects its entries.
freshet_is_trusted() {
  local found
  found=$(find "$@" -maxdepth 0 \( -type l -o ! -user 0 ! -user "$EUID" -o \
    \( -perm -020 -o -perm -002 \) ! \( -type d -perm -1000 \) \) -print 2>/dev/null) && [ -z "$found" ]
}

# Succeeds if the cache directory or archive $1 is trusted, and so are its parents. The distribution is as trusted as its jars.
freshet_is_trusted_path() {
  local path=$1 paths=()
  while [[ $path == /* && $path != "$FRESHET_DIST" ]]; do
    paths+=("$path")
    path=${path%/*}
  done
  freshet_is_trusted "${paths[@]}"
}

# Sets ARCHIVE_JARS, the class path, and CLASS_ARCHIVE, the path of the archive for these jars and this JDK, which may not exist.
# $1 is the user's cache directory, if one may be used. Fails if there is no place for an archive.
freshet_locate_archive() {
  # An archive requires its order of the jars, and the JVM expands lib/* in an order that depends on the file system.
  local LC_ALL=C jars files sum name cache
  jars=("$FRESHET_DIST"/lib/*.jar)
  [ -f "${jars[0]}" ] && [[ $JAVA_RELEASE =~ ^[0-9]+$ ]] || return 1
  printf -v ARCHIVE_JARS '%s:' "${jars[@]}"
  ARCHIVE_JARS=${ARCHIVE_JARS%:}
  files=$(stat -L -c '%s %Y' "${jars[@]}" 2>/dev/null || stat -L -f '%z %m' "${jars[@]}" 2>/dev/null) || return 1
  sum=$(echo "$JAVA_BUILD $HOSTTYPE $ARCHIVE_JARS $files" | cksum)
  name=classes-$JAVA_RELEASE-${sum%% *}
  CLASS_ARCHIVE=$FRESHET_DIST/cache/$name
  if [ ! -w "$FRESHET_DIST" ] && ! freshet_is_trusted_path "$CLASS_ARCHIVE"; then
    [ -n "$1" ] && cache=$(exec 2>/dev/null; umask 077; mkdir -p "$1/freshet" && cd "$1/freshet" && pwd -P) || return 1
    CLASS_ARCHIVE=$cache/$(printf '%s' "$FRESHET_DIST" | cksum | tr ' ' '-')/$name
  fi
}

# Succeeds if CLASS_ARCHIVE can be passed to the JVM. Its own verification of an ahead-of-time cache ends the process for some damage.
freshet_has_archive() {
  freshet_is_trusted_path "$CLASS_ARCHIVE" &&
    { [ "$(cksum <"$CLASS_ARCHIVE")" = "$(cat "$CLASS_ARCHIVE.sum")" ]; } 2>/dev/null
}

# Prints the user's cache directory for the command $1. The home directory of a service is often its data directory.
freshet_user_cache() {
  if [ "$1" = up ]; then echo "${XDG_CACHE_HOME:-${HOME:+$HOME/.cache}}"; else echo "${XDG_CACHE_HOME:-}"; fi
}

# Sets CLASS_OPTS, the JVM options for the class path and the archive of the command $1. $2 is appended to the class path.
# A server that finds no archive starts without one, and creates it in the background for the next start.
freshet_class_opts() {
  # A metrics reporter's older Prometheus client must not replace the one that /metrics needs.
  local jar first=
  for jar in "$FRESHET_DIST"/lib/prometheus-metrics-*.jar; do
    [ ! -f "$jar" ] || first+=$jar:
  done
  CLASS_OPTS=(-cp "${CLASSPATH:+$first$CLASSPATH:}$FRESHET_DIST/lib/*${2:-}")
  [ "${FRESHET_CLASS_ARCHIVE:-on}" != off ] && [ -z "${CLASSPATH:-}" ] || return 0
  # The JVM may fail to start with these options and ours. A file can contain any of them.
  case " ${SERVER_JVM[*]} ${LOG_OPTS[*]} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
    *-Xshare* | *SharedArchive* | *SharedSpaces* | *ClassList* | *ArchiveClassesAtExit* | *DynamicDumpInfo* | *-XX:AOT* | *-XX:[+-]AOT* | \
      *-XX:-UseG1GC* | *" @"* | *-XX:Flags=* | *-XX:VMOptionsFile=* | *" -cp "* | *-classpath* | *class[.-]path*) return 0 ;;
  esac
  freshet_locate_archive "$(freshet_user_cache "$1")" || return 0
  if freshet_has_archive; then
    export CLASSPATH=$ARCHIVE_JARS${2:-} # too long for the process list
    # The JVM ignores an archive that is damaged or does not suit its options, but would report that on standard output.
    CLASS_OPTS=('-Xlog:cds*=off' -Xlog:class+path=off -XX:AOTCache="$CLASS_ARCHIVE" '-Xlog:aot*=off')
  elif [[ $1 == up || $1 == server ]]; then
    (exec </dev/null >/dev/null 2>&1; freshet_has_room_to_train && freshet_create_archive 19 &) || true
  fi
}

# Succeeds unless a second JVM could exceed the server's memory limit.
freshet_has_room_to_train() {
  . "$(dirname "${BASH_SOURCE[0]}")/freshet-memory.sh"
  freshet_memory_limit
  [ "${NODE_MEMORY_LIMIT:-4096}" -ge 4096 ]
}

# Creates a missing archive and waits for it: `freshet train`.
freshet_train() {
  freshet_locate_archive "$(freshet_user_cache train)" ||
    freshet_fail "cannot create a class archive in $FRESHET_DIST; run the command as its owner, or set XDG_CACHE_HOME"
  freshet_has_archive || freshet_create_archive 0
  echo "$CLASS_ARCHIVE"
}

# Creates CLASS_ARCHIVE in a training run with the niceness $1. The work directory is also the lock. After a failure it remains for
# an hour, so that not every start retries.
freshet_create_archive() (
  umask 022
  cache=${CLASS_ARCHIVE%/*} work=$CLASS_ARCHIVE.work
  mkdir -p "$cache" && [ -w "$cache" ] && freshet_is_trusted_path "$cache" ||
    freshet_fail "cannot create a class archive in $cache; it must be writable by this user, and it and its parents by no other user"
  find "$work" -maxdepth 0 -mmin +60 -exec rm -rf {} \; 2>/dev/null || true
  mkdir -m 700 "$work" 2>/dev/null ||
    freshet_fail "another process is creating the class archive, or has failed to; see $work/log, and delete that directory to retry"
  trap 'rm -rf "$work"; exit 1' INT TERM HUP
  { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null || true
  # The user's variables and log configuration can refer to credentials, agents, ports and files.
  printf '%s\n' shutdownHook=disable rootLogger.level=INFO rootLogger.appenderRef.out.ref=out appender.out.{type=Console,name=out} \
    appender.out.layout.{type=PatternLayout,'pattern=%d %-5p [%t] %c{1}: %m%n'} >"$work/log4j2.properties"
  jvm=(nice -n "$1" env -i LANG=C.UTF-8 AWS_EC2_METADATA_DISABLED=true CLASSPATH="$ARCHIVE_JARS" "$(command -v "$JAVA")"
    -Xms128m -Xmx512m -XX:MaxDirectMemorySize=1g "${FIXED_JVM[@]}" ${NATIVE_OPTS[@]+"${NATIVE_OPTS[@]}"}
    -XX:ErrorFile="$work/crash" -XX:-CreateCoredumpOnCrash -Djava.io.tmpdir="$work" -Duser.home="$work"
    -Dlog4j2.configurationFile="$work/log4j2.properties")
  record=(-XX:AOTMode=record -XX:AOTConfiguration="$work/classes")
  # Adapters are machine code, and an image runs on other processors than the one that built it.
  create=(-XX:AOTMode=create -XX:AOTConfiguration="$work/classes" -XX:AOTCache="$work/archive"
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching)
  { "${jvm[@]}" "${record[@]}" io.freshet.cli.Freshet train && "${jvm[@]}" "${create[@]}"; } >"$work/log" 2>&1 &&
    cksum <"$work/archive" >"$work/sum" && mv -f "$work/sum" "$CLASS_ARCHIVE.sum" &&
    chmod 444 "$work/archive" && mv -f "$work/archive" "$CLASS_ARCHIVE" || {
    rm -rf "$work"/{archive,classes}
    tail -n 20 "$work/log" >&2
    freshet_fail "the training run failed; see $work/log"
  }
  for old in "$cache/classes-$JAVA_RELEASE"[-.+]*; do
    [ "${old%.sum}" = "$CLASS_ARCHIVE" ] || rm -rf "$old"
  done
)

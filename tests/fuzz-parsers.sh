#!/usr/bin/env bash
# Fuzzes the parsers with Jazzer, each target for MINUTES (10) minutes. Arguments select targets. The exit code is 1 if there is a finding.
#
# Each target has a directory in tests/target/fuzz with its log, its corpus, and the inputs of its findings (crash-*, timeout-*).
# FUZZ_CLASSPATH, with Jazzer and the test classes, skips the build.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
[ $# -gt 0 ] || set -- schemas records objects slots mirror
out=$PWD/tests/target/fuzz

if [ -z "${FUZZ_CLASSPATH:-}" ]; then
  mvn -B -ntp -q -Dquick -DskipTests -pl tests -am package
  for artifact in jazzer jazzer-api; do
    mvn -B -ntp -q -N dependency:copy -Dartifact="com.code-intelligence:$artifact:0.30.0" -DoutputDirectory="$out/lib"
  done
  FUZZ_CLASSPATH="$PWD/tests/target/test-classes:$PWD/tests/target/classes:$(cat tests/target/host.classpath):$out/lib/*"
fi

# These sanitizers steer inputs toward connections, commands and files.
sanitizers=$(printf 'com.code_intelligence.jazzer.sanitizers.%s:' Deserialization ExpressionLanguageInjection FilePathTraversal \
  LdapInjection NamingContextLookup OsCommandInjection ReflectiveCall RegexInjection RegexRoadblocks ScriptEngineInjection \
  ServerSideRequestForgery SqlInjection TemplateInjection UnsafeSanitizer XPathInjection XmlParserSsrfGuidance)
instrumented='io.freshet.**:org.apache.avro.Schema**'

result=0
for target in "$@"; do
  mkdir -p "$out/$target/corpus"
  cd "$out/$target"
  TIMEFORMAT="$target: %0R s, with %0U s of user and %0S s of system CPU time"
  time java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -cp "$FUZZ_CLASSPATH" \
    com.code_intelligence.jazzer.Jazzer --target_class=io.freshet.tests.fuzz.ParserFuzzer --target_args="$target corpus" \
    --instrumentation_includes="$instrumented" --custom_hook_includes="$instrumented" --disabled_hooks="${sanitizers%:}" \
    --{instrumentation,custom_hook}_excludes='io.freshet.tests.**' \
    --keep_going=1000 -max_total_time=$((${MINUTES:-10} * 60)) -timeout=60 -max_len=16384 -print_final_stats=1 corpus >log 2>&1 || result=1
  grep -a '^#[0-9]' log | tail -1 || true
  if grep -a '^== Java Exception\|ERROR: libFuzzer' log; then
    result=1
  fi
done
exit "$result"

#!/usr/bin/env bash
# Measures a single metadata voter with many partitions and objects, at full size and at one tenth of it. Each phase is a
# process that ends with a simulated crash.
# Environment variables (defaults in parentheses):
#   PARTITIONS    partitions at full size (200000)
#   OBJECTS       objects at full size (5000000)
#   SIZES         sizes to measure (tenth,full)
#   PHASES        phases to run; a later run can continue with the rest (topics,objects,measure,restart)
#   SECONDS_EACH  duration of a timed load (30)
#   FILL_SECONDS  time limit for one run of the objects phase (600)
#   HEAP          the voter's heap (2g)
#   NO_BUILD      if set, reuses the compiled benchmark classes
#   WORK          data directory with room for 10 GB; the topics phase deletes the data of its size
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/scale}
. "$root/bin/freshet-env.sh"
freshet_java
if [ ! -f "$root/tests/target/bench.cp" ] || [ -z "${NO_BUILD:-}" ]; then
  (cd "$root" && mvn -q -Dquick -Dmaven.test.skip=true -pl tests -am test-compile dependency:build-classpath -Dmdep.outputFile="$root/tests/target/bench.cp" -Dmdep.includeScope=runtime)
fi
mkdir -p "$work"
heap=${HEAP:-2g}
# The server's garbage collector flags, from bin/freshet-env.sh.
collector=(-XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent
  -XX:+UnlockExperimentalVMOptions -XX:G1NewSizePercent=20)
for size in $(tr , ' ' <<<"${SIZES:-tenth,full}"); do
  share=$([ "$size" = full ] && echo 1 || echo 10)
  for phase in $(tr , ' ' <<<"${PHASES:-topics,objects,measure,restart}"); do
    if [ "$phase" = topics ]; then rm -rf "${work:?}/$size" "$work/$size.results"; fi
    seconds=$([ "$phase" = objects ] && echo "${FILL_SECONDS:-600}" || echo "${SECONDS_EACH:-30}")
    echo "$size: $phase"
    "$JAVA" "-Xms$heap" "-Xmx$heap" "${collector[@]}" -cp "$root/tests/target/classes:$(cat "$root/tests/target/bench.cp")" \
      -Dlog4j2.configurationFile="$root/config/tools-log4j2.properties" io.freshet.tests.bench.scale.MetadataScale \
      "$phase" "$work/$size" "$((${PARTITIONS:-200000} / share))" "$((${OBJECTS:-5000000} / share))" "$seconds" |
      tee -a "$work/$size.results" | { grep -v '^RESULT' || true; }
  done
done
touch "$work/tenth.results" "$work/full.results"
# Report the last value of each figure, except that fill times are summed over runs.
awk '$1 != "RESULT" { next }
  { full = FILENAME ~ /full.results$/
    if (!($2 in order)) { order[$2] = ++n; name[n] = $2 }
    old = full ? f[$2] : t[$2]
    value = $2 ~ /^fill/ ? old + $3 : $3
    if (full) f[$2] = value; else t[$2] = value }
  END {
    print "| figure | tenth | full | full ÷ tenth |"; print "|---|---|---|---|"
    for (i = 1; i <= n; i++) {
      k = name[i]
      one = t[k] == "" ? "" : sprintf("%.2f", t[k])
      other = f[k] == "" ? "" : sprintf("%.2f", f[k])
      ratio = (t[k] + 0 > 0 && f[k] != "") ? sprintf("%.2f", f[k] / t[k]) : ""
      printf("| %s | %s | %s | %s |\n", k, one, other, ratio)
    } }' "$work/tenth.results" "$work/full.results"

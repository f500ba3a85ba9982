#!/usr/bin/env bash
# Runs the tests that are too long for CI, one part after the other; all parts take about twelve hours on two cores. Arguments select parts.
# A failed part does not stop the others. The exit code is 1 if any part failed.
# A part also fails if a system test is skipped because a program is missing. On Debian, '.ci/install tools clients long' installs them all.
#
#   system      the system tests that are marked @LongRun
#   soak        all features at once on a secured cluster for MINUTES (120) minutes, from the previous release to a restore
#   sources     migrations from the Kafka releases in RELEASES (3.9.1); the part system covers 2.1.1
#   migrations  SEEDS (200) migrations with steps in random order, from seed FIRST_SEED (1); a tenth of them have three brokers on both sides
#   ecosystem   Connect, Debezium, Flink, MirrorMaker, Spark and Spring against three brokers
#   registry    other projects' schema registry clients and their tests against three brokers
#   kafka       all of Kafka's tests that apply to Freshet
#   seeds       random seeds of all simulations, or of the one in KIND (such as zones), for MINUTES (30) minutes
#   kills       KILLS (100) rounds of kill -9 in each test that has such a loop
#   faults      fault injection on five brokers for MINUTES (30) minutes
#   replicated  fault injection on the disks of the replicated WAL, as root: on three nodes, then on six in three racks, each for MINUTES (30) minutes
#   days        SEEDS (25) random bad days beside Apache Kafka, from seed FIRST_SEED (a random one)
#   lives       SEEDS (200) random lives of tables, which PyIceberg compares with a model, from seed FIRST_SEED (a random one)
#   month       the cost of a quiet table with a commit a minute for HOURS (720) hours of virtual time
#   express     fault injection on three brokers and the three stores of the express WAL for MINUTES (30) minutes
#   clouds      fault injection on three brokers with the Google driver, then with the Azure driver, each for MINUTES (10) minutes
#   fuzz        malformed requests with a random seed, and every amplified request against a small heap
#   parsers     coverage-guided fuzzing of five groups of parsers, each for MINUTES (10) minutes
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
all=(system soak sources migrations ecosystem registry kafka seeds kills faults replicated days lives month express clouds fuzz parsers)
minutes=${MINUTES:-30}
kills=${KILLS:-100}

# system_tests CLASSES [OPTION...] fails if a test fails or is skipped. The reports of earlier tests move to target/reports-*.tgz.
system_tests() {
  mkdir -p target &&
    find . -path '*/target/*-reports' -type d -prune -print0 | xargs -0r tar --remove-files -czf "target/reports-$(date +%s).tgz" &&
    mvn -B -ntp -Dquick -pl tests -am verify -Dtest=None -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
      -Dit.test="$1" "${@:2}" &&
    .ci/report --selected
}

run_system() {
  local classes
  classes=$(grep -rlx --include='*.java' ' *@LongRun' tests/src features | sed 's|.*/||; s|\.java$||' | grep -vx SoakST | paste -sd,)
  # ClientMatrixST takes half an hour, and must not be the last class to start.
  system_tests "$classes" -Dtest.tags=long -Dtest.order=reversealphabetical
}
run_soak() {
  # Tracking every buffer takes a stack trace each. The history checker keeps the records of a round in memory.
  tests/clients/install-python.sh && tests/clients/install-python.sh aiokafka &&
    system_tests SoakST -Dfreshet.soak.minutes="${MINUTES:-120}" -Dtest.forks=1 -Dtest.jit= -Dtest.leak.level=simple -Dtest.heap=3g
}
run_sources() {
  local release
  for release in ${RELEASES:-3.9.1}; do
    system_tests OldSourceST -Dfreshet.link.kafka="$release" || return
  done
}
migrate() {
  system_tests RandomMigrationST -Dfreshet.link.brokers="$1" -Dfreshet.link.seed="$2" -Dfreshet.link.seeds="$3" -Dtest.forks=1
}
run_migrations() {
  local first=${FIRST_SEED:-1} seeds=${SEEDS:-200} status=0
  local single=$((seeds - seeds / 10))
  migrate 1 "$first" "$single" || status=1
  migrate 3 $((first + single)) $((seeds - single)) || status=1
  return "$status"
}
run_ecosystem() { PATH=$PATH:$PWD/target/mysql/bin tests/ecosystem/run.sh; }
run_registry() { tests/registry/run.sh; }
run_kafka() { tests/oracle/run.sh; }
run_seeds() { bin/freshet-sim --kind "${KIND:-all}" --minutes "$minutes"; }
# With one JIT compiler and a lower load, the servers fit on two cores. Otherwise, restarts take the time that is meant for faults.
inject_faults() { KAFKA_JVM_PERFORMANCE_OPTS=-XX:TieredStopAtLevel=1 bin/freshet-check --rate 200 --seconds $((minutes * 60)) "$@"; }
run_faults() { inject_faults --lane s3 --brokers 5; }
run_replicated() {
  local status=0 faults=scale,drain,machine,disk-full,disk-slow,disk-corrupt,disk-empty,disk-rollback,power,rolling
  FRESHET_CHECK_HEAP=-Xmx3g inject_faults --lane replicated --brokers 3 --rate 1000 || status=1
  # Producers send nothing during outages, so 1,000 acknowledged records per second need a higher offered load.
  FRESHET_CHECK_HEAP=-Xmx6g inject_faults --lane replicated --brokers 6 --racks a,b,c --rate 2500 --final-seconds 300 \
    --nemesis "$faults,kill,controller,pair,zone,pause,restart,partition,store,move" || status=1
  return "$status"
}
run_days() { tests/bad-day.sh "${FIRST_SEED:-$((RANDOM * 1000))}" "${SEEDS:-25}"; }
run_lives() { tests/table-life.sh "${FIRST_SEED:-$((RANDOM * 1000))}" "${SEEDS:-200}"; }
run_month() {
  mvn -B -ntp -Dquick -pl features/tables/engine -am test -Dtest='TableCostTest#aQuietTable*' -Dsurefire.failIfNoSpecifiedTests=false \
    -Dfreshet.cost.hours="${HOURS:-720}"
}
run_express() { inject_faults --lane express --brokers 3 --override wal.express.puts.per.second=10; }
run_clouds() {
  tests/clients/install-clouds.sh &&
    system_tests 'CheckerST#clientsSeeNoAnomalyOnOtherClouds' -Dfreshet.check.seconds=$((${MINUTES:-10} * 60))
}
run_fuzz() {
  system_tests BadInputIT,AmplificationST -Dfuzz.seed="$RANDOM$RANDOM" -Dfuzz.requests=100000 -Dfuzz.amplified=100000 -Dtest.forks=1 -Dtest.jit=
}
run_parsers() { tests/fuzz-parsers.sh; }
run_kills() {
  # The tests keep every acknowledged record's position in memory. Servers run with the JVM options of a release.
  system_tests KillNineST,WalLanesST,TablesST,WriterKillsST,TableEnginesST -Dfreshet.kill.rounds="$kills" -Dfreshet.table.kills="$kills" \
    -Dtest.forks=1 -Dtest.jit= -Dtest.heap=12g
}

[ $# -gt 0 ] || set -- "${all[@]}"
for part in "$@"; do
  if ! declare -F "run_$part" >/dev/null; then
    echo "Usage: $0 [PART...], where PART is one of: ${all[*]}" >&2
    exit 2
  fi
done

result=0
summary=()
for part in "$@"; do
  printf '\n== %s\n' "$part"
  began=$SECONDS
  outcome=passed
  "run_$part" || { outcome=FAILED; result=1; }
  summary+=("$part: $outcome ($((SECONDS - began)) s)")
done
printf '\n== Summary\n'
printf '%s\n' "${summary[@]}"
exit "$result"

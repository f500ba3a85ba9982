#!/usr/bin/env bash
# Runs the tests that Apache Kafka publishes against our brokers and counts them by Kafka's module. Without arguments: the classes of
# classes.txt, which takes one to two hours. Arguments are classes or Class#method. TRY_EXCLUDED=true runs those of excluded-tests.txt too:
# one that passes fails the run.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
cd "$root"
rm -rf tests/oracle/target/failsafe-reports
if [ $# = 0 ]; then
  mapfile -t all < <(grep -v '^#' tests/oracle/classes.txt | tr . /)
  set -- "${all[@]}"
fi
tests=$(IFS=,; echo "$*")
result=0
mvn -B -ntp -Dquick -Pslow -pl tests/oracle -am verify -Dtest=None -Dsurefire.failIfNoSpecifiedTests=false \
  -Dit.test=None -Dtest.jit= -Dfailsafe.failIfNoSpecifiedTests=false \
  -Doracle.tests="$tests" -Doracle.try.excluded="${TRY_EXCLUDED:-false}" || result=$?
tests/oracle/count.py
exit "$result"

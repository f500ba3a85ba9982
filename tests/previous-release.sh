#!/usr/bin/env bash
# Prints the directory of the previous release's distribution, from which the upgrade tests start. The first call builds it from the
# Git history.
set -euo pipefail
commit=a0e76af5
name=freshet-0.5.0

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
tree=$root/tests/target/released/$commit
if [ ! -f "$tree/built" ]; then
  if ! git -C "$root" cat-file -e "$commit^{commit}"; then
    echo "The upgrade tests need commit $commit. Use a full clone, or run: git fetch --unshallow" >&2
    exit 1
  fi
  mkdir -p "$tree"
  git -C "$root" archive "$commit" | tar -x -C "$tree"
  cd "$tree"
  # Newer JDKs have more warnings, and no test needs the tarball.
  sed -i.orig -e '/<arg>-Werror</d' -e '/<format>tgz</d' pom.xml bin/assembly.xml
  "$(command -v mvn || echo "$root/mvnw")" -B -q -Dquick -Dmaven.test.skip -pl bin -am package >&2
  touch built
fi
echo "$tree/bin/target/$name/$name"

#!/usr/bin/env bash
# Builds the image that the upgrade starts from, after image.sh has run in the same box: $WORK/images/previous.tar.
#   previous-image.sh COMMIT DIRECTORY
# The release is extracted from the Git history into the directory, and built there once.
set -euo pipefail
. "$(dirname "$0")/../env.sh"
commit=$1
tree=$2

if ! compgen -G "$tree/bin/target/freshet-*.tgz" >/dev/null; then
  mkdir -p "$tree"
  git -C "$root" archive "$commit" | tar -x -C "$tree"
  (cd "$tree" && mvn -B -ntp -Dquick -Dmaven.test.skip=true -pl bin -am package)
fi
"$box" run "$tree/deploy/image/build.sh" --engine podman --runtime localhost/freshet-runtime --tag localhost/freshet:previous \
  "$tree"/bin/target/freshet-*/freshet-*
rm -f "$WORK/images/previous.tar"
"$box" run podman save --quiet --output "$WORK/images/previous.tar" localhost/freshet:previous

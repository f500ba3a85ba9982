#!/usr/bin/env bash
# Measures the startup of one broker with a full and an almost empty schema registry, and lookups by ID. Needs Python 3.
# Environment variables (defaults in parentheses):
#   SCHEMAS   number of schemas (100000)
#   ROUNDS    number of starts of each kind (5)
#   LOOKUPS   number of lookups in each of three passes (20000)
#   DIST      an unpacked distribution (that of this source tree)
#   WORK      data directory, deleted first
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=${WORK:-$root/tests/target/registry-bench}
. "$root/bin/freshet-env.sh"
[ -n "${DIST:-}" ] || { freshet_home; DIST=$FRESHET_DIST; }
rm -rf "$work"
mkdir -p "$work"
exec python3 "$root/tests/bench/registry.py" "$DIST" "$work" "${SCHEMAS:-100000}" "${ROUNDS:-5}" "${LOOKUPS:-20000}"

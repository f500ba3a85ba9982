#!/usr/bin/env bash
# Gracefully stops the current user's nodes that freshet-server-start.sh started: all of them, or one with --node-id=N.
set -euo pipefail
node=${1:-}
pids=$(pgrep -u "$(id -u)" -f 'io\.freshet\.(broker\.)?cli\.Freshet server' || true)
stopped=0
for pid in $pids; do
  if [ -n "$node" ]; then
    id=${node#--node-id=}
    if [ -r "/proc/$pid/cmdline" ]; then
      arguments=$(tr '\0' '\n' <"/proc/$pid/cmdline" || true)
      directory=/proc/$pid/cwd
    else # ps does not delimit arguments, so the path of the file must not contain spaces
      arguments=$(ps -ww -o args= -p "$pid" | tr ' ' '\n' || true)
      directory=$(lsof -a -p "$pid" -d cwd -Fn 2>/dev/null | sed -n 's/^n//p' || true)
    fi
    file=$(echo "$arguments" | sed -nE '/^io\.freshet\.(broker\.)?cli\.Freshet$/,$p' | grep -E '\.properties$' | head -n 1 || true)
    (cd "${directory:-/}" && grep -qaE "^[[:space:]]*node\.id[[:space:]]*[=:][[:space:]]*$id[[:space:]]*$" "$file") 2>/dev/null || continue
  fi
  kill -TERM "$pid"
  stopped=$((stopped + 1))
done
if [ "$stopped" -eq 0 ]; then
  echo "No freshet server to stop" >&2
  exit 1
fi

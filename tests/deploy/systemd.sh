#!/usr/bin/env bash
# Builds the Debian package from $DIST, and runs the commands of docs/guides/systemd.md under systemd in a container of the box.
# LINTIAN=no skips lintian, which is slow because it reads every jar.
set -euo pipefail
. "$(dirname "$0")/env.sh"

quick=KAFKA_JVM_PERFORMANCE_OPTS=-XX:TieredStopAtLevel=1
fail() { echo "FAILED: $*" >&2; exit 1; }
host() { "$box" run podman exec -w /srv debian bash -euo pipefail -c "export PATH=\$PATH:/usr/share/freshet/bin $quick; $1"; }
unit() { host "systemctl show --property $1 --value freshet"; }
expect() {
  [ "$2" = "$3" ] || fail "$1: expected '$2', but got '$3'"
  echo "ok: $1"
}
# Runs the commands under a heading of the guide.
guide() {
  local commands
  commands=$(awk -v heading="## $1" '/^##/ { here = $0 == heading } /^```/ { code = $0 == "```sh"; next } here && code' "$root/docs/guides/systemd.md")
  [ -n "$commands" ] || fail "the guide has no commands under '$1'"
  host "$commands"
}
offer() { rm -f "$system"/srv/*.deb; ln "$WORK"/packages/freshet_*-"$1"_*.deb "$system/srv/"; }
greeting() { host 'kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic greetings --partition 0 --offset 0 --max-messages 1 --timeout-ms 60000'; }
configuration() { host 'cd /etc/freshet; { tail -n 1 server.properties; stat -c %a server.properties; } | xargs'; }
finish() {
  [ $? -eq 0 ] || host 'journalctl -u freshet -n 40 --no-pager' >&2 || true
  "$box" down
}

mkdir -p "$WORK"
if [ ! -f "$WORK/debian.tar" ]; then
  unshare --mount mmdebstrap --quiet --variant=apt --format=tar --include=systemd,sudo,curl,procps,openjdk-25-jre-headless \
    trixie "$WORK/debian.part"
  mv "$WORK/debian.part" "$WORK/debian.tar"
fi

rm -rf "$WORK"/{linux,packages}
linux=$DIST
if [ ! -d "$DIST/lib/native" ]; then
  linux=$WORK/linux
  "$root/bin/package-linux" "$(dpkg --print-architecture)" "$DIST" "$linux"
fi
for revision in 1 2; do
  package=$("$root/deploy/debian/build.sh" --output "$WORK/packages" --compression none --revision $revision "$linux")
done

"$box" up
trap finish EXIT
system=$STATE/lib/debian
mkdir "$system"
tar -xf "$WORK/debian.tar" -C "$system"
# SYS_ADMIN lets systemd create the unit's private mounts.
"$box" run podman run -d --name debian --hostname localhost --network none --systemd always --cap-add SYS_ADMIN \
  --rootfs "$system" /lib/systemd/systemd >/dev/null
host 'timeout 60 sh -c "until [ -S /run/systemd/private ]; do sleep 0.2; done"; systemctl is-system-running --wait >/dev/null || true'

offer 1
host 'apt-get install -qq -y ./freshet_*.deb >/dev/null'
expect "installing starts nothing" "inactive disabled" "$(unit ActiveState) $(unit UnitFileState)"
expect "other users cannot read the configuration" "640 root:freshet 600 root:root" \
  "$(host 'stat -c "%a %U:%G" /etc/freshet/{server.properties,environment} | xargs')"
expect "the unit is valid" "" "$(host 'systemd-analyze verify --man=no freshet.service 2>&1')"
host 'systemd-analyze security --threshold=20 freshet | tail -n 1' || fail "the unit's exposure level is above 2.0"
# The server runs chrt only when it starts the table writer, so the same call is tried at the start.
host 'mkdir /etc/systemd/system/freshet.service.d
  printf "[Service]\nExecStartPre=chrt --batch 0 true\nNoExecPaths=/tmp\nEnvironment='$quick'\n" >/etc/systemd/system/freshet.service.d/test.conf
  systemctl daemon-reload'

guide "Install and start"
expect "the first message" hello "$(guide "Send a message")"
pid=$(unit MainPID)
expect "the server is confined" "freshet CapBnd: 0000000000000000 NoNewPrivs: 1 Seccomp: 2" \
  "$(host "{ ps -o user= -p $pid; grep -E '^(CapBnd|NoNewPrivs|Seccomp):' /proc/$pid/status; } | xargs")"
expect "the server cannot write to /etc" ro "$(host "findmnt --task $pid -n -o VFS-OPTIONS -T /etc/freshet | tail -n 1 | cut -d, -f1")"

host 'kafka-topics.sh --bootstrap-server localhost:9092 --create --topic rows --config table.enable=true --config table.lag.ms=1000
  echo row | kafka-console-producer.sh --bootstrap-server localhost:9092 --topic rows
  timeout 120 sh -c "until find /var/lib/freshet -name \*.parquet | grep -q .; do sleep 1; done"' || fail "no table was written"
expect "a child process writes tables" 1 "$(host "pgrep -c -P $pid java")"

host 'echo num.partitions=7 >>/etc/freshet/server.properties; systemctl disable --quiet freshet'
offer 2
guide Upgrade
expect "the package was upgraded" "$(dpkg-deb -f "$package" Version)" "$(host "dpkg-query -W -f '\${Version}' freshet")"
[ "$(unit MainPID)" != "$pid" ] || fail "the upgrade did not restart the node"
expect "the upgrade keeps the configuration" "num.partitions=7 640" "$(configuration)"
expect "the upgrade keeps the message" hello "$(greeting)"

# A unit that is enabled stays loaded, and keeps its exit status.
host 'systemctl enable --quiet freshet; systemctl stop freshet'
expect "the node exits with status 0" "success 1 0" "$(unit Result) $(unit ExecMainCode) $(unit ExecMainStatus)"
host 'dpkg -i freshet_*.deb >/dev/null'
expect "an upgrade does not start a stopped node" inactive "$(unit ActiveState)"

ready='curl -fs -o /dev/null --retry 90 --retry-delay 1 --retry-all-errors http://127.0.0.1:8080/readyz'
host "systemctl start freshet; $ready"
host 'apt-get remove -qq -y freshet >/dev/null'
expect "removing stops the node" 0 "$(host 'pgrep -c -u freshet || true')"
host 'dpkg -i freshet_*.deb >/dev/null'
expect "removing keeps the configuration, and reinstalling starts nothing" "num.partitions=7 640 inactive enabled" \
  "$(configuration) $(unit ActiveState) $(unit UnitFileState)"

host "systemctl start freshet; $ready"
guide Remove
expect "purging stops the node" 0 "$(host 'pgrep -c -u freshet || true')"
expect "purging leaves no files but the data" /var/lib/freshet \
  "$(host 'rm -r /etc/systemd/system/freshet.service.d; find /etc /usr /var/lib /run -name "freshet*" -prune')"
host "dpkg -i freshet_*.deb >/dev/null; systemctl start freshet; $ready"
expect "removing and purging keep the message" hello "$(greeting)"
host 'systemctl stop freshet'

if [ "${LINTIAN:-yes}" != no ]; then
  # Only the packages of this test are uncompressed.
  lintian --allow-root --fail-on error,warning --tag-display-limit 0 \
    --suppress-tags uses-no-compression-for-control-tarball,uses-no-compression-for-data-tarball "$package" || fail lintian
  echo "ok: lintian"
fi

#!/usr/bin/env bash
# Builds a Go program of the client matrix in tests/target/go. Debian 12's Go clients are from 2019, so the library and the compiler
# come from a newer suite, which SUITE overrides. Its packages are only unpacked: the system is not changed, and root is not needed.
set -euo pipefail
clients=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
case ${1:-} in
  sarama) suite=${SUITE:-trixie} packages=(golang-github-ibm-sarama-dev) ;;
  kafka-go) suite=${SUITE:-sid} packages=(golang-github-segmentio-kafka-go-dev golang-github-klauspost-compress-dev) ;;
  *) echo "Usage: $0 sarama|kafka-go" >&2; exit 2 ;;
esac
program=$(dirname "$clients")/target/go/$1
inputs="$suite $(cksum <"$clients/matrix/$1.go")"
[ -x "$program" ] && [ "$(cat "$program.inputs" 2>/dev/null)" = "$inputs" ] && exit 0

work=$program.build
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial"
cd "$work"
# shellcheck disable=SC2016
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep '/debian/$' | sed -n 1p) ||
  { echo "install-go.sh needs a Debian mirror in apt's sources" >&2; exit 1; }
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >sources.list
apt=(-qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
  -o Dir::State::Status=/dev/null -o "Dir::Cache=$work" -o Dir::Cache::pkgcache=packages.bin -o Acquire::Languages=none -o Acquire::Retries=3)
apt-get "${apt[@]}" update
apt-get "${apt[@]}" install --simulate --no-install-recommends golang-go "${packages[@]}" |
  awk '$1 == "Inst" && $2 ~ /^golang-/ { print $2 }' | xargs apt-get "${apt[@]}" download
for package in *.deb; do dpkg-deb -x "$package" .; done
env -u GOROOT GO111MODULE=off CGO_ENABLED=0 GOTOOLCHAIN=local GOPATH="$work/usr/share/gocode" GOCACHE="$work/cache" \
  usr/bin/go build -gcflags='all=-N -l -dwarf=false' -o "$program" "$clients/matrix/$1.go"
echo "$inputs" >"$program.inputs"
echo "Built $1 $(dpkg-deb -f "${packages[0]}"_*.deb Version)"

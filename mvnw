#!/usr/bin/env bash
# Runs Maven without an installation: the first run downloads it into ~/.m2/wrapper. MVNW_REPOURL selects a Maven repository as the
# source, instead of Apache's release archive. Apache's own wrapper script cannot verify the download on a system without unzip.
set -euo pipefail
version=3.10.3
sha256=b1700e1b386c37af31b844749c33b478b7074646af6bd7f399eede47538176a1

fail() {
  echo "mvnw: $1; install Maven 3.10 or newer, or set MVNW_REPOURL to the URL of a Maven repository" >&2
  exit 1
}

name=apache-maven-$version
cache=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper
if [ ! -d "$cache/$name" ]; then
  url=https://archive.apache.org/dist/maven/maven-3/$version/binaries/$name-bin.tar.gz
  [ -z "${MVNW_REPOURL:-}" ] || url=${MVNW_REPOURL%/}/org/apache/maven/apache-maven/$version/$name-bin.tar.gz
  mkdir -p "$cache"
  work=$(mktemp -d "$cache/download.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  echo "mvnw: downloading Maven $version" >&2
  if command -v curl >/dev/null; then download=(curl -fsSL --retry 2 -o); else download=(wget -q --tries 3 -O); fi
  "${download[@]}" "$work/archive" "$url" || fail "cannot download $url with curl or wget"
  sum=$(sha256sum <"$work/archive" 2>/dev/null || shasum -a 256 <"$work/archive")
  [ "${sum%% *}" = $sha256 ] || fail "the SHA-256 checksum of $url is ${sum%% *} instead of $sha256"
  tar -xzf "$work/archive" -C "$work"
  mv "$work/$name" "$cache/" || [ -d "$cache/$name" ] # a concurrent run may have finished first
  rm -rf "$work"
fi
PATH=$cache/$name/bin:$PATH # some tests run Maven
exec mvn "$@"

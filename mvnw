#!/usr/bin/env bash
# Runs Maven without an installation: the first run downloads it into ~/.m2/wrapper. MVNW_REPOURL selects a Maven repository as the
# source, instead of Apache's release archive. Apache's own wrapper script cannot verify the download on a system without unzip.
set -euo pipefail
version=3.9.11
sha256=4b7195b6a4f5c81af4c0212677a32ee8143643401bc6e1e8412e6b06ea82beac

fail() {
  echo "mvnw: $1; install Maven 3.8 or newer, or set MVNW_REPOURL to the URL of a Maven repository" >&2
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

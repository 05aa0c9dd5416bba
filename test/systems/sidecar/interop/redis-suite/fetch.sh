#!/bin/sh
# Fetches Redis 7.0's own tests, which only the source package of Debian 12 has, to where
# redis-suite.test.ts looks for them. The machine's own package lists stay as they are.
set -eu
suite=${REDIS_SUITE:-$HOME/.cache/session-mesh/redis-suite}
[ ! -e "$suite/tests/test_helper.tcl" ] || exit 0
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
mkdir -p lists/partial
for part in "debian bookworm" "debian-security bookworm-security"; do
  key=/usr/share/keyrings/debian-archive-keyring.gpg
  echo "deb-src [signed-by=$key] http://deb.debian.org/$part main"
done >sources.list
apt() {
  apt-get -qq -o Dir::Etc::SourceList="$scratch/sources.list" -o Dir::Etc::SourceParts=/dev/null \
    -o Dir::State::Lists="$scratch/lists" -o APT::Sandbox::User="$(id -un)" "$@"
}
apt update
apt source --download-only --tar-only redis
mkdir -p "$suite"
tar -xzf redis_*.orig.tar.gz -C "$suite" --strip-components=1 --wildcards '*/tests/*' '*/COPYING'

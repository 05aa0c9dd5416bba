#!/bin/sh
# Fetches memcached 1.6's own tests, which only the source package of Debian 12 has, to where
# memcached-suite.test.ts looks for them. The machine's own package lists stay as they are.
set -eu
suite=${MEMCACHED_SUITE:-$HOME/.cache/session-mesh/memcached-suite}
[ ! -e "$suite/t/metaget.t" ] || exit 0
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
apt source --download-only --tar-only memcached
mkdir -p "$suite"
tar -xf memcached_*.orig.tar.?z -C "$suite" --strip-components=1 --wildcards '*/t/*' '*/COPYING'

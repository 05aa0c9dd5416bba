#!/bin/sh
# Fetches the jars of Tomcat 11 from Debian 13, to where the tests look for them. Nothing is
# installed, and the machine's own package lists stay as they are.
set -eu
lib=${TOMCAT11_LIB:-$HOME/.cache/session-mesh/tomcat11}
[ ! -e "$lib/tomcat11-catalina.jar" ] || exit 0
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
mkdir -p lists/partial
key=/usr/share/keyrings/debian-archive-keyring.gpg
echo "deb [signed-by=$key] http://deb.debian.org/debian trixie main" >sources.list
apt() {
  apt-get -qq -o Dir::Etc::SourceList="$scratch/sources.list" -o Dir::Etc::SourceParts=/dev/null \
    -o Dir::State::Lists="$scratch/lists" -o Dir::Cache="$scratch" \
    -o APT::Sandbox::User="$(id -un)" "$@"
}
apt update
apt download libtomcat11-java
dpkg-deb --extract libtomcat11-java_*.deb .
mkdir -p "$lib"
# Each jar is there twice, once with its version in the name.
cp -L usr/share/java/tomcat11-*[a-z].jar "$lib"

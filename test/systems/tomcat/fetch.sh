#!/bin/sh
# Fetches Debian's example and admin applications, and the jars of Tomcat 11 from Debian 13, to where
# the tests look for them. Nothing is installed, and the machine's own package lists stay as they are.
set -eu
apps=${TOMCAT_APPS:-$HOME/.cache/session-mesh/tomcat10-apps}
lib=${TOMCAT11_LIB:-$HOME/.cache/session-mesh/tomcat11}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
key=/usr/share/keyrings/debian-archive-keyring.gpg
apt() {
  apt-get -qq -o Dir::State::Lists="$scratch/lists" -o Dir::Cache="$scratch" \
    -o APT::Sandbox::User="$(id -un)" "$@"
}
mkdir -p lists/partial

if [ ! -e "$apps/usr" ]; then
  # One source that fails leaves the others usable.
  apt update || true
  apt download tomcat10-examples tomcat10-admin
  mkdir -p "$apps"
  for package in tomcat10-*.deb; do dpkg-deb --extract "$package" "$apps"; done
fi

# Installing ModSecurity would enable it in this machine's Apache.
firewall=$HOME/.cache/session-mesh/modsecurity
if [ ! -e "$firewall/usr" ]; then
  apt update || true
  apt download libapache2-mod-security2 modsecurity-crs
  mkdir -p "$firewall"
  for package in *security*.deb; do dpkg-deb --extract "$package" "$firewall"; done
fi

# For the stress test on virtual threads, which says so if it is left out.
java21=$HOME/.cache/session-mesh/java21
if [ ! -e "${JAVA21:-$java21/bin/java}" ] && command -v micromamba >/dev/null; then
  micromamba create --yes --quiet --prefix "$java21" --channel conda-forge openjdk=21 >/dev/null || true
fi

[ ! -e "$lib/tomcat11-catalina.jar" ] || exit 0
echo "deb [signed-by=$key] http://deb.debian.org/debian trixie main" >sources.list
trixie() {
  apt -o Dir::Etc::SourceList="$scratch/sources.list" -o Dir::Etc::SourceParts=/dev/null "$@"
}
trixie update
trixie download libtomcat11-java
dpkg-deb --extract libtomcat11-java_*.deb .
mkdir -p "$lib"
# Each jar is there twice, once with its version in the name.
cp -L usr/share/java/tomcat11-*[a-z].jar "$lib"

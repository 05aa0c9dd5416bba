#!/bin/sh
# in-source-archive.sh COMMAND...
# Runs a command as on a newcomer's machine: in a copy without git, in a path with a space, and with
# a temporary folder behind a link.
set -eu
cd "$(dirname "$0")/../../.."
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
copy="$scratch/My Projects/session-mesh"
mkdir -p "$copy" "$scratch/temp"
ln -s temp "$scratch/link"
git ls-files -z --cached --others --exclude-standard |
  tar --create --null --ignore-failed-read --files-from - | tar --extract --directory "$copy"
cd "$copy"
TMPDIR="$scratch/link" "$@"

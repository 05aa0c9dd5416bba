#!/bin/sh
# Builds the package and installs the packed files under each version of Node that the README names, and runs the main job,
# storage and the sidecar there. Then it tries the edges of the ranges in docs/reference/SYSTEMS.md. The versions come from
# conda-forge, so the lowest of a range is the lowest that it has. Without micromamba nothing is tried.
# shellcheck disable=SC2030,SC2031 # each version changes PATH only in its own subshell
set -eu
cd "$(dirname "$0")/../../.."
# The sidecar warns of variables that it does not know, such as those of `.ci/run`.
for name in $(env | grep -o '^SESSION_MESH_[A-Z_]*'); do unset "$name"; done
# Other versions than these can be named.
versions=${*:-20.19.3 22.3.0 20 22 24 26}
if ! command -v micromamba >/dev/null; then
  echo "Node $versions: not tried, since micromamba is missing"
  exit 0
fi
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
if [ -n "${TEST_PACKAGES:-}" ]; then
  cp "$TEST_PACKAGES"/*.tgz "$folder"
else
  npm run --silent pack -- --only library,sidecar --out "$folder" >/dev/null
fi

# check WHAT EXPECTED COMMAND...
check() {
  what=$1 expected=$2
  shift 2
  said=$("$@" 2>&1) || true
  [ "$said" = "$expected" ] && return
  printf 'Node %s, %s: expected "%s", and it said:\n%s\n' "$version" "$what" "$expected" "$said"
  exit 1
}

# Sets $node to the folder of $version.
fetch_node() {
  node="$folder/node-$version"
  [ -d "$node" ] || micromamba create --yes --quiet --prefix "$node" --channel conda-forge "nodejs=$version" >/dev/null
}

# check_refusal PROGRAM RANGE
check_refusal() {
  said=$("$node/bin/node" "$1" 2>&1) || true
  check "$1" "1 1" echo "$(echo "$said" | wc -l)" "$(echo "$said" | grep -c "needs Node $2")"
}

for version in $versions; do
  fetch_node
  app="$folder/app-$version"
  mkdir "$app"
  (
    PATH="$node/bin:$PATH"
    node scripts/bundle-library.js --force
    cd "$app"
    echo '{ "name": "app", "version": "1.0.0", "type": "module" }' >package.json
    npm install --silent --no-audit --no-fund ../*.tgz express@5 express-session@1 compression@1 yjs@13 lmdb@3
    cp "$OLDPWD"/test/kit/packed/*-job.mjs .
    check "main job" "1 2 function" node main-job.mjs
    check "failed saves" "69 right" node responses-job.mjs
    check "require" "function" node --input-type=commonjs --print 'typeof require("session-mesh").createMesh'
    check "storage" "found" node storage-job.mjs
    check "sidecar" "+OK \$5 hello :1 0" node sidecar-job.mjs
    echo "Node $(node --version): built, installed, main job, storage and sidecar run"
  )
done

# What pnpm installs depends on the Node that runs it, so each version gets a fresh copy.
for version in 20.19.3 22.12.0; do
  fetch_node
  mkdir "$folder/clone"
  tar -c --exclude=node_modules --exclude=.git --exclude=dist --exclude=.turbo --exclude=target . | tar -x -C "$folder/clone"
  (
    PATH="$node/bin:$PATH"
    cd "$folder/clone"
    # The simulator comes first, because it must work before anything is built.
    { npm run sim -- --seeds 1 && npm test -- test/quick/repo/node-ranges.test.ts; } >"$folder/clone.log" 2>&1 ||
      { cat "$folder/clone.log" && exit 1; }
    echo "Node $(node --version): a fresh clone installs, simulates, builds and runs a test"
  )
  rm -rf "$folder/clone"
done

version=22.11.0
fetch_node
check_refusal scripts/check-node.js "20.19 to 20.x, or 22.12"
echo "Node $version: the build is refused in one sentence"

# Debian 12 has Node 18.
version=18
fetch_node
for program in "$app/node_modules/@session-mesh/cli/dist/main.js" "$app/node_modules/session-mesh/dist/command/bin.js" \
  scripts/check-node.js; do
  check_refusal "$program" 20.19
done
cd "$app"
start='import("session-mesh").then((m) => m.createMesh()).catch((e) => console.log(e.message.slice(-17)))'
check "library" "(SM_NODE_TOO_OLD)" "$node/bin/node" --eval "$start"
echo "Node $version: refused in one sentence"

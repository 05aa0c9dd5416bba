#!/bin/sh
# Builds the package and installs the packed files under each version of Node that the README names, and runs the main job and
# the sidecar there. The versions come from conda-forge; without micromamba nothing is tried.
set -eu
cd "$(dirname "$0")/../../.."
# The sidecar warns of variables that it does not know, such as those of `.ci/run`.
for name in $(env | grep -o '^SESSION_MESH_[A-Z_]*'); do unset "$name"; done
# Other versions than these can be named, but 20 must be among them.
versions=${*:-20 22 24 26}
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

for version in $versions; do
  node="$folder/node-$version"
  micromamba create --yes --quiet --prefix "$node" --channel conda-forge "nodejs=$version" >/dev/null
  mkdir "$folder/app-$version"
  (
    PATH="$node/bin:$PATH"
    node scripts/bundle-library.js --force
    cd "$folder/app-$version"
    echo '{ "name": "app", "version": "1.0.0", "type": "module" }' >package.json
    npm install --silent --no-audit --no-fund ../*.tgz express@5 express-session@1 compression@1 yjs@13
    cp "$OLDPWD"/test/kit/packed/*-job.mjs .
    check "main job" "1 2 function" node main-job.mjs
    check "failed saves" "69 right" node responses-job.mjs
    check "sidecar" "+OK \$5 hello :1 0" node sidecar-job.mjs
    echo "Node $(node --version): built, installed, main job and sidecar run"
  )
done

# Debian 12 has Node 18.
version=18
node="$folder/node-$version"
micromamba create --yes --quiet --prefix "$node" --channel conda-forge "nodejs=$version" >/dev/null
modules="$folder/app-20/node_modules"
for program in "$modules/@session-mesh/cli/dist/main.js" "$modules/session-mesh/dist/command/bin.js" \
  scripts/check-node.js; do
  said=$("$node/bin/node" "$program" 2>&1) || true
  check "$program" "1 1" echo "$(echo "$said" | wc -l)" "$(echo "$said" | grep -c 'needs Node 20.19')"
done
cd "$folder/app-20"
start='import("session-mesh").then((m) => m.createMesh()).catch((e) => console.log(e.message.slice(-17)))'
check "library" "(SM_NODE_TOO_OLD)" "$node/bin/node" --eval "$start"
echo "Node $version: refused in one sentence"

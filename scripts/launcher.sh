#!/bin/sh
# Runs session-mesh with the Node that came with it.
home=$(readlink -f -- "$0")
home=${home%/bin/*}
# For `init`: the service runs this path, so that it follows a link which an upgrade repoints.
export _SESSION_MESH_LAUNCHER="$0"
exec "$home/runtime/node" "$home/dist/main.js" "$@"

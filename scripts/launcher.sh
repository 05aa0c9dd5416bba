#!/bin/sh
# Runs session-mesh with the Node that came with it.
home=$(readlink -f -- "$0")
home=${home%/bin/*}
exec "$home/runtime/node" "$home/dist/main.js" "$@"

#!/bin/sh
# Playwright takes one executable, and puts its own arguments first.
exec ip netns exec "$NAMESPACE" "$PROGRAM" "$@"

#!/bin/sh
# kafka-server-stop.sh [--node-id=N]
# Alias of moldau broker stop, for scripts written for Kafka. Stops brokers with any LOG_DIR.
[ "${1:-}" != --version ] || exec "$(dirname "$0")/moldau" broker stop --version
exec "$(dirname "$0")/moldau" broker stop --anywhere "$@"

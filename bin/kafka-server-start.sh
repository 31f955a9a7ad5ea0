#!/bin/sh
# kafka-server-start.sh [-daemon] server.properties [--override key=value]*
# Alias of moldau broker start, for scripts written for Kafka.
set -eu

if [ $# -lt 1 ]; then
  echo "USAGE: $0 [-daemon] server.properties [--override property=value]*" >&2
  exit 1
fi
exec "$(dirname "$0")/moldau" broker start "$@"

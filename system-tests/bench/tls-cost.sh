#!/usr/bin/env bash
# Measures the broker's processor time per gigabyte that is produced and consumed over TLS 1.3, beside Apache Kafka.
# Needs a build (mvn verify); takes about two minutes. fast-path.sh lists the properties.
#   tls-cost.sh [-- -Dmoldau.pairs=5]
set -euo pipefail
exec "$(dirname "$0")/fast-path.sh" tls "$@"

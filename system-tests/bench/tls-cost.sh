#!/usr/bin/env bash
# Measures the broker's processor time per gigabyte that is produced and consumed over TLS 1.3, beside Apache Kafka.
# Needs a build (mvn verify); takes about two minutes. fast-path.sh lists the properties.
#   tls-cost.sh [ROUNDS=5] [kafka|moldau] [-- PROPERTIES]
# With moldau it runs no Kafka; with kafka it runs all sides, as it does without either.
set -euo pipefail
properties=()
for argument in "$@"; do
  case $argument in
    -- | kafka) ;;
    moldau) properties+=(-Dmoldau.alone=true) ;;
    [0-9]*) properties+=("-Dmoldau.pairs=$argument") ;;
    *) properties+=("$argument") ;;
  esac
done
exec "$(dirname "$0")/fast-path.sh" tls -- "${properties[@]}"

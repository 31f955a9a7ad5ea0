#!/usr/bin/env bash
# Measures the broker's processor time per gigabyte that is produced and consumed over TLS 1.3; Apache Kafka 3.9.2 and
# Moldau in turn, one line of tab-separated figures per gigabyte. Needs a build (mvn verify); takes about two minutes.
#   tls-cost.sh [ROUNDS=4] [kafka|moldau] [-- -Dmoldau.records=N -Dmoldau.batch.bytes=N]
set -euo pipefail
source "$(dirname "$0")/common.sh"
# Moldau and Kafka run with the optimising compiler, which tests go without.
jvm_options+=(-Dmoldau.jvm.options=-XX:+TieredCompilation)
benchmark TlsCost "$@"

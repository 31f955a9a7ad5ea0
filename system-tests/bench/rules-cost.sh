#!/usr/bin/env bash
# Measures what the invariants cost each of three brokers with 10,000 partitions, in percent of a core: without traffic,
# and while some partitions are written. Needs a build (mvn verify); takes about ten minutes.
#   rules-cost.sh [-- -Dmoldau.partitions=N -Dmoldau.written=0,1000 -Dmoldau.seconds=N]
set -euo pipefail
source "$(dirname "$0")/common.sh"
jvm_options+=(-Dmoldau.jvm.options=-XX:+TieredCompilation)
benchmark RulesCost "$@"

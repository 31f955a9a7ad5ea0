#!/usr/bin/env bash
# Measures Moldau's producer and consumer beside those of kafka-clients 4.3.1 on one broker: the client's processor time
# per million records and its throughput, as ratios of Moldau to Kafka and by themselves. One tab-separated line per load,
# each figure as median (min-max) of the pairs. Needs a build (mvn verify); takes about two minutes.
#   client-cost.sh [PAIRS=5] [-- -Dmoldau.warm.up.pairs=2 -Dmoldau.scale=1]     the scale multiplies the records of a run
set -euo pipefail
source "$(dirname "$0")/common.sh"
# The broker runs with the optimising compiler, which tests go without.
jvm_options+=(-Dmoldau.jvm.options=-XX:+TieredCompilation)
benchmark ClientCost "$@"

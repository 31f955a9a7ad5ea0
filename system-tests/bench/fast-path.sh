#!/usr/bin/env bash
# Runs the same loads on Moldau and on Apache Kafka 3.9.2 in turn, and prints a Markdown table of the ratios.
# Needs a build (mvn verify) and a quiet machine; all parts take about a quarter of an hour.
#   fast-path.sh [single] [replicated] [cold] [compressed] [-- -Dmoldau.pairs=5]
set -euo pipefail
source "$(dirname "$0")/common.sh"
# Moldau and Kafka run with the optimising compiler, which tests go without.
jvm_options+=(-Xms1g -XX:+UseParallelGC -Dmoldau.jvm.options=-XX:+TieredCompilation)
jvm_options+=(-Dlogback.configurationFile=logback-clients.xml)
benchmark FastPath "$@"

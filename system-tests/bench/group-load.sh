#!/usr/bin/env bash
# Measures the cost of 1,000 members and 10,000 commits per second for their coordinator: Apache Kafka 3.9.2 and Moldau
# in turn, one line of tab-separated figures per run. Needs a build (mvn verify); takes about two minutes per run.
#   group-load.sh [RUNS=1] [kafka|moldau] [-- -Dmoldau.members=N -Dmoldau.commits.per.second=N -Dmoldau.seconds=N]
set -euo pipefail
source "$(dirname "$0")/common.sh"
benchmark GroupLoad "$@"

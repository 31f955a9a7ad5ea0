#!/usr/bin/env bash
# Measures moldau topic grep over a topic with three replicas, beside kcat | grep; then with one broker slowed, with and
# without speculation. One line of tab-separated figures per run. Needs a build (mvn verify), kcat, and three times the
# topic's size on disk; takes about three minutes.
#   scan.sh [MEGABYTES=5000] [ROUNDS=3]
set -euo pipefail
source "$(dirname "$0")/common.sh"
# The brokers run with the optimising compiler, which tests go without.
jvm_options+=(-Dmoldau.jvm.options=-XX:+TieredCompilation "-Dmoldau.launcher=$PWD/../bin/moldau")
benchmark ScanTime "$@"

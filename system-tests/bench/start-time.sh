#!/usr/bin/env bash
# Measures the seconds from the call of bin/moldau until dev is ready on an empty directory, and until topic list has ended.
# With the absolute path of another built checkout, the two take turns and the ratios of this one to the other follow.
# Each figure is median (min-max). Needs a build (mvn verify); takes about half a minute.
#   start-time.sh [RUNS=5] [OTHER_CHECKOUT]
set -euo pipefail
source "$(dirname "$0")/common.sh"
# The measuring JVM leaves the cores to the measured one.
jvm_options+=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
benchmark StartTime "${1:-5}" "$(dirname "$PWD")" ${2:+"$2"}

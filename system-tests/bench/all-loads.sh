#!/usr/bin/env bash
# Runs the loads of the first three sections of docs/reference/benchmarks.md, on Moldau and on Apache Kafka, under a limit of 20,000
# descriptors for each process. Needs a build (mvn verify) and a quiet machine; takes over an hour.
#   all-loads.sh
set -euo pipefail
bench=$(dirname "$0")
ulimit -n 20000
"$bench/fast-path.sh" single replicated tls disk compressed
"$bench/fast-path.sh" loops -- -Dmoldau.alone=true
"$bench/quorum-cost.sh" -- -Dmoldau.partitions=500,10000
# Kafka keeps a file open for each replica, so it cannot have so many under this limit.
"$bench/quorum-cost.sh" moldau_quorum moldau_zookeeper -- -Dmoldau.partitions=50000 -Dmoldau.kills=1
"$bench/start-time.sh"

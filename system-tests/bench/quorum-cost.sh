#!/usr/bin/env bash
# Measures three brokers with 1, 1,000 and 10,000 partitions: start, creation, failovers, memory and idle cost. It runs Moldau on
# a quorum, Moldau on ZooKeeper, and Apache Kafka 4.3.1 in KRaft mode. Needs a build (mvn verify); takes about half an hour.
# With the step "write" a failover ends when acks=all succeeds everywhere; without it, when all partitions have leaders.
#   quorum-cost.sh [moldau_quorum|moldau_zookeeper|kafka_kraft] [-- -Dmoldau.partitions=1,1000 -Dmoldau.kills=N -Dmoldau.used.every=100 -Dmoldau.steps=write,hang,idle -Dmoldau.partition.version=0]
set -euo pipefail
source "$(dirname "$0")/common.sh"
# All brokers run with the optimising compiler, and without the class archive that bin/moldau has.
jvm_options+=(-Dmoldau.jvm.options=-XX:+TieredCompilation -Dmoldau.without.archives=true)
jvm_options+=(-Dlogback.configurationFile=logback-clients.xml)
benchmark QuorumCost "$@"

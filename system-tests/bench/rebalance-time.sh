#!/usr/bin/env bash
# Measures 1,000 members of the consumer protocol on 10,000 partitions: the time to a settled assignment after a join, a leave and
# a crash, and processor time per heartbeat. It runs one Moldau, then one Apache Kafka 4.3.1 in KRaft mode. Needs a build
# (mvn verify) and 20,000 file descriptors; takes about eight minutes, most of it in the sessions of crashed members.
#   rebalance-time.sh [moldau_quorum|kafka_kraft] [-- -Dmoldau.members=N -Dmoldau.partitions=N -Dmoldau.topics=N
#     -Dmoldau.assignor=range -Dmoldau.starts=N -Dmoldau.hangs=N -Dmoldau.rounds=N -Dmoldau.crashes=N
#     -Dmoldau.session.ms=N -Dmoldau.interval.ms=N -Dmoldau.heartbeats.per.second=N]
set -euo pipefail
source "$(dirname "$0")/common.sh"
# Both brokers run with the optimising compiler, and without the class archive that bin/moldau has.
jvm_options+=(-Dmoldau.jvm.options=-XX:+TieredCompilation -Dmoldau.without.archives=true)
jvm_options+=(-Dlogback.configurationFile=logback-clients.xml)
benchmark RebalanceTime "$@"

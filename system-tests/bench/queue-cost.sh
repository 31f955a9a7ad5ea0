#!/usr/bin/env bash
# Measures share groups with 1, 8 and 32 of Apache's share consumers on 4 partitions, on one Moldau and one Apache Kafka 4.3.1 in
# turns: acknowledged records per second of the broker's processor time, latencies at a fixed rate, and the live heap with a small and
# a large backlog. Needs a build (mvn verify) and 1 GB of disk; takes under four minutes.
#   queue-cost.sh [moldau_quorum|kafka_kraft] [-- -Dmoldau.consumers=1,8,32 -Dmoldau.records=N -Dmoldau.seconds=N
#     -Dmoldau.warm.seconds=N -Dmoldau.records.per.second=N -Dmoldau.rounds=N]
set -euo pipefail
source "$(dirname "$0")/common.sh"
classpath="oracle/target/clients-4.3.1/kafka-clients-4.3.1.jar:$classpath"
# Both brokers run with the optimising compiler, and without the class archive that bin/moldau has.
jvm_options+=(-Dmoldau.jvm.options=-XX:+TieredCompilation -Dmoldau.without.archives=true)
jvm_options+=(-XX:+UseParallelGC -Dlogback.configurationFile=logback-clients.xml)
benchmark QueueCost "$@"

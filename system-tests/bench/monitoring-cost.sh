#!/usr/bin/env bash
# Measures what it costs to look at a broker with 10,000 partitions: scrapes through the JMX exporter and of Moldau's own
# port, the command line, and a steady load with and without scrapes. Apache Kafka 3.9.2 and Moldau in turn, one line per
# figure. Needs a build (mvn verify); takes about ten minutes, most of it for Kafka to create the topics.
#   monitoring-cost.sh [kafka|moldau] [-- -Dmoldau.partitions=N -Dmoldau.records.per.second=N -Dmoldau.seconds=N]
set -euo pipefail
source "$(dirname "$0")/common.sh"
# Moldau and Kafka run with the optimising compiler, which tests go without.
jvm_options+=(-Dmoldau.jvm.options=-XX:+TieredCompilation)
benchmark MonitoringCost "$@"

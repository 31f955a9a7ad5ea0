#!/usr/bin/env bash
# Measures what transactions of 100 and of 1,000 records of 100 bytes cost: throughput, how long a commit takes, and the
# broker's processor time; Apache Kafka 3.9.2 and Moldau in turn, one line of tab-separated figures per run and size.
# Needs a build (mvn verify); takes about four minutes per run.
#   transaction-cost.sh [RUNS=1] [kafka|moldau] [-- -Dmoldau.records=N,N -Dmoldau.record.bytes=N -Dmoldau.seconds=N]
# KAFKA_CLIENTS=4.3.1 takes that release of the client, which gives each transaction an epoch where the broker can.
set -euo pipefail
source "$(dirname "$0")/common.sh"
classpath=${KAFKA_CLIENTS:+$PWD/oracle/target/clients-$KAFKA_CLIENTS/*:}$classpath
# Moldau and Kafka run with the optimising compiler, which tests go without.
jvm_options+=(-Dmoldau.jvm.options=-XX:+TieredCompilation)
benchmark TransactionCost "$@"

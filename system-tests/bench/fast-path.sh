#!/usr/bin/env bash
# Runs the same loads on Moldau and on Apache Kafka 3.9.2 and 4.3.1 in turn, with the same JVM options, and prints a
# Markdown table: Moldau's median, and its ratio to the better Kafka of each round. Needs a build (mvn verify) and a
# quiet machine. The parts single, replicated, tls and disk are the default, and take about half an hour.
# cold is another name for started.
#   fast-path.sh [single] [replicated] [tls] [disk] [started] [compressed] [loops] [-- PROPERTIES]
#     -Dmoldau.pairs=5              rounds that count; each has one run on every side
#     -Dmoldau.warm.ups=4           runs on every side before the first row of a part
#     -Dmoldau.rows=REGEX           only the rows with a match in their name
#     -Dmoldau.alone=true           Moldau's own figures, without Kafka
#     -Dmoldau.baseline=CHECKOUT    ratios to another built checkout of Moldau (an absolute path), in place of Kafka
#     -Dmoldau.kafka.options=true   all sides get the JVM options of Kafka's start script, in place of Moldau's
#     -Dmoldau.broker.options=ONE   one more JVM option for all brokers, such as a profiler or an @file
#     -Dmoldau.details=true         each run on standard error, with the shares of compilers, collector and clients
set -euo pipefail
source "$(dirname "$0")/common.sh"
# Moldau and Kafka run with the optimising compiler, which tests go without.
jvm_options+=(-Xms1g -XX:+UseParallelGC -Dmoldau.jvm.options=-XX:+TieredCompilation)
jvm_options+=(-Dlogback.configurationFile=logback-clients.xml)
benchmark FastPath "$@"

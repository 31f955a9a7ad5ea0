#!/usr/bin/env bash
# Measures what an authorizer that is a plug-in costs. Needs a build (mvn verify) and a quiet machine; each part takes
# under two minutes.
#   plugin-cost.sh cpu|isolation [-- PROPERTIES]
#     cpu         the broker's processor time per gigabyte with one that allows all, beside Apache Kafka 3.9.2 with the same
#     isolation   a producer's p99 while it sleeps or throws for another user, over its p99 before
#     -Dmoldau.pairs=5        rounds that count
#     -Dmoldau.warm.ups=4     rounds before them
#     -Dmoldau.ttl.ms=0       moldau.plugin.decision.ttl.ms, in place of its default
set -euo pipefail
source "$(dirname "$0")/common.sh"
jvm_options+=(-Xms1g -XX:+UseParallelGC -Dmoldau.jvm.options=-XX:+TieredCompilation)
jvm_options+=(-Dlogback.configurationFile=logback-clients.xml)
benchmark PluginCost "$@"

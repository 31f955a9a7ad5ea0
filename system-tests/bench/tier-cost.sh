#!/usr/bin/env bash
# Measures tiered storage, with MinIO behind a proxy that delays each request. Needs a build (mvn verify), minio or
# micromamba, and a quiet machine; each part takes under three minutes, and deletes its data.
#   tier-cost.sh read|scale|move [-- PROPERTIES]
#     read    a consumer that catches up from the bucket, and the p99 of a producer meanwhile, beside Apache Kafka 3.9.2
#             with LocalTieredStorage and the same delay; requests to the store per gigabyte
#     scale   heap and time of a start with 1,000 and 10,000 segments in the bucket, which is a directory here
#     move    the time to move the replica of a large partition to another broker
#     -Dmoldau.delay.ms=30          added to each request
#     -Dmoldau.partitions=1         of the topic (read: 1; scale: 10)
#     -Dmoldau.megabytes=400        of the topic (read: 400; move: 10000)
#     -Dmoldau.segment.mb=64        read: 64, or the size of a partition if that is less; move: 256
#     -Dmoldau.pairs=3              rounds that count
#     -Dmoldau.warm.ups=1           rounds before them
#     -Dmoldau.read.mb.per.s=0      holds the consumer to a rate, so that it leaves the producer a core
#     -Dmoldau.segments=1000,10000  the steps of scale
set -euo pipefail
source "$(dirname "$0")/common.sh"
[ -d oracle/target/plugin-tiered ] || (cd .. && mvn -q -B -Pchaos -pl system-tests/oracle dependency:copy@plugin-tiered >&2)
jvm_options+=(-Xms1g -XX:+UseParallelGC -Dmoldau.jvm.options=-XX:+TieredCompilation)
jvm_options+=(-Dlogback.configurationFile=logback-clients.xml)
benchmark TierCost "$@"

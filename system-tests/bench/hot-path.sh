#!/usr/bin/env bash
# Compiles and runs the JMH benchmarks in jmh/src: time and garbage of each step that a batch of 16 KB takes from the
# producer to a fetch response. Needs a build (mvn verify); takes about two minutes.
#   hot-path.sh [JMH_OPTIONS]     in place of the default ones below; for example: validate -p valueBytes=100 -f 3
set -euo pipefail
source "$(dirname "$0")/common.sh"
[ $# -gt 0 ] || set -- -f 1 -wi 5 -w 1s -i 5 -r 1s
[ target/jmh.classpath -nt bench/jmh/pom.xml ] || mvn -q -B -f bench/jmh/pom.xml dependency:build-classpath \
  -DincludeScope=runtime -Dmdep.outputFile="$PWD/target/jmh.classpath" -Dmdep.regenerateFile
classpath=$classpath:$(cat target/jmh.classpath)
rm -rf target/jmh
mkdir target/jmh
find bench/jmh/src -name '*.java' -exec javac -d target/jmh -cp "$classpath" -processor org.openjdk.jmh.generators.BenchmarkProcessor {} +
read -ra opens < <(sed -n 's|.*<jvm.flags>\(.*\)</jvm.flags>|\1|p' ../pom.xml)
exec java "${jvm_options[@]}" "${opens[@]}" -cp "target/jmh:$classpath" org.openjdk.jmh.Main -foe true -bm avgt -tu ns -prof gc "$@"

# shellcheck shell=bash
# Sourced by the benchmarks that start brokers. Changes to the module's directory and finds the tests' class path.
unset CDPATH
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
[ target/test.classpath -nt ../pom.xml ] || (cd .. && mvn -q -B -pl system-tests -am -DskipTests \
  test-compile dependency:build-classpath -Dmdep.outputFile=target/test.classpath -Dmdep.regenerateFile -DincludeScope=test >&2)
classpath="target/test-classes:$(cat target/test.classpath)"
jvm_options=(-Xmx1g)

# Replaces this shell with a class of io.moldau.bench. The caller may extend classpath and jvm_options first.
#   benchmark CLASS [ARGUMENTS] [-- JVM_OPTIONS]
benchmark() {
  local main=("io.moldau.bench.$1")
  shift
  while [ $# -gt 0 ] && [ "$1" != -- ]; do main+=("$1"); shift; done
  [ $# -eq 0 ] || shift
  exec java "${jvm_options[@]}" "$@" \
    -Dmoldau.oracle.directory="$PWD/oracle/target" -Dmoldau.classpath.file="$PWD/target/moldau.classpath" \
    -Dmoldau.runs.directory="$PWD/target/runs" -cp "$classpath" "${main[@]}"
}

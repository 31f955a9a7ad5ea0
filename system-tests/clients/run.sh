#!/usr/bin/env bash
# Runs a session of every non-Java client against a broker: each client creates topics, produces 20,000 records per codec
# and consumes them, and the checksums must be equal. Then each client reads in groups; the brokers of the last group are
# killed and stopped one by one. A browser uses the web console, also with a login, if there is a Chromium.
#   run.sh                starts a Moldau broker with bin/moldau, three more, and a secured one, all on free ports
#   run.sh HOST:PORT      uses a running broker (for example Apache Kafka, to check the sessions) and kills none
set -uo pipefail
# What the user has set for other brokers and clients, such as a JMX port or a login, does not apply here.
unset CDPATH JMX_PORT "${!KAFKA_@}" "${!MOLDAU_@}"
export KCAT_CONFIG=/dev/null
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
export PYTHONDONTWRITEBYTECODE=1 KAFKAJS_NO_PARTITIONER_WARNING=1 NODE_NO_WARNINGS=1

"$here/install.sh" || { echo "the clients could not be installed" >&2; exit 1; }

work=$(mktemp -d)
export LOG_DIR=$work/logs
broker=
cleanup() {
  [ -z "$broker" ] || { kill "$broker" 2>/dev/null && wait "$broker" 2>/dev/null; }
  rm -rf "$work"
}
trap cleanup EXIT

if [ $# -gt 0 ]; then
  bootstrap=$1
else
  coproc "$here/ports.py"
  read -r port <&"${COPROC[0]}" || exit 1
  bootstrap=127.0.0.1:$port
  http=$((port + 7))
  printf '%s\n' broker.id=1 "listeners=PLAINTEXT://$bootstrap" "log.dirs=$work/data" "moldau.http.port=$http" offsets.topic.replication.factor=1 \
    zookeeper.connection.timeout.ms=240000 group.initial.rebalance.delay.ms=200 log.cleaner.backoff.ms=500 > "$work/server.properties"
  "$root/bin/moldau" broker start "$work/server.properties" > "$work/broker.out" 2>&1 &
  broker=$!
  for _ in $(seq 2400); do
    kcat -L -b "$bootstrap" -m 1 > "$work/metadata" 2>/dev/null && grep -q "broker 1 at" "$work/metadata" && break
    kill -0 "$broker" 2>/dev/null || break
    sleep 0.1
  done
  grep -qs "broker 1 at" "$work/metadata" || { echo "the broker did not start:" >&2; tail -40 "$work/broker.out" >&2; exit 1; }
fi

status=0
run() {
  timeout 600 "$here/$1" "${@:2}" 2>&1 | tee -a "$work/results"
  [ "${PIPESTATUS[0]}" -eq 0 ] || { status=1; echo "FAIL $1" | tee -a "$work/results"; }
}
for session in kcat_session.py kafka_python_session.py kafkajs_session.js group_session.py; do
  run "$session" "$bootstrap"
done
expected=20
if [ -n "$broker" ]; then # Kafka has no HTTP port; the last two sessions start brokers of their own
  run console_session.js "$bootstrap" "http://localhost:$http"
  run failover_session.py "$((port + 1))"
  run secure_dev_session.sh "$((port + 5))" "$work/secure"
  expected=24
fi
[ "$status" -eq 0 ] || [ ! -f "$work/broker.out" ] || tail -40 "$work/broker.out"
passed=$(grep -c '^ok ' "$work/results")
failed=$(grep -c '^FAIL' "$work/results")
# Every codec and group of every client must have passed: a missing result is a failure, too.
[ "$passed" -eq "$expected" ] || status=1
echo "$passed passed, $failed failed"
exit "$status"

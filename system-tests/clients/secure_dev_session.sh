#!/usr/bin/env bash
# kcat produces to "moldau dev --login", and consumes in a group, with the client file that the command writes. With
# another password the broker refuses it. Then two users work in its console.
# Arguments: the first of two free ports, and a new directory.
set -euo pipefail
port=$1 data=$2
mkdir "$data"

LOG_DIR=$data "$(dirname "$0")/../../bin/moldau" dev --login --port "$port" --data "$data" \
  --override moldau.authentication.timeout.ms=240000 --override "moldau.http.port=$((port + 1))" \
  --override group.initial.rebalance.delay.ms=0 --override offsets.topic.num.partitions=1 > "$data/out" 2>&1 &
dev=$!
trap 'kill "$dev" 2>/dev/null && wait "$dev" || true' EXIT
until grep -qs "Moldau is ready" "$data/out"; do
  kill -0 "$dev" 2>/dev/null || { cat "$data/out"; exit 1; }
  sleep 0.1
done

client=(kcat -q -m 240 -F "$data/security/client.properties")
echo hello | "${client[@]}" -P -t greetings
read=$("${client[@]}" -X auto.offset.reset=earliest -c 1 -G readers greetings)
[ "$read" = hello ] || { echo "kcat read: $read"; exit 1; }

sed 's/^sasl.password=.*/sasl.password=guess/' "$data/security/client.properties" > "$data/guess.properties"
refusal=$(echo hello | kcat -F "$data/guess.properties" -P -t greetings 2>&1 || true)
[[ $refusal = *"SASL authentication error"* ]] || { echo "with a wrong password: $refusal"; exit 1; }
echo "ok   kcat on moldau dev --login"

"$(dirname "$0")/console_login_session.js" "localhost:$port" "https://localhost:$((port + 1))" "$data"

#!/usr/bin/env bash
# Installs the non-Java clients: kcat, confluent-kafka and kafka-python (with its codecs) from Debian, kafkajs and
# kafka-node from npm, MIT Kerberos for GSSAPI, and a browser for the web console unless there is one. Skips installed packages.
#   install.sh --go    also installs Go with Sarama, kafka-go and Burrow, from Debian
#   install.sh --long  also that, and what the long tests need to build librdkafka, hosts and volumes
set -euo pipefail
unset CDPATH
here=$(cd "$(dirname "$0")" && pwd)

packages=(kcat python3-confluent-kafka python3-kafka python3-crc32c python3-lz4 python3-snappy python3-xxhash python3-zstandard)
packages+=(krb5-kdc krb5-admin-server krb5-user libsasl2-modules-gssapi-mit python3-gssapi)
command -v node >/dev/null && command -v npm >/dev/null || packages+=(nodejs npm)
command -v chromium >/dev/null || command -v chromium-browser >/dev/null || command -v google-chrome >/dev/null || packages+=(chromium)
[ "${1:-}" != --long ] || packages+=(make g++ zlib1g-dev iproute2 e2fsprogs)
if [ "${1:-}" = --go ] || [ "${1:-}" = --long ]; then
  packages+=(golang-go gcc libc6-dev libzstd-dev pkg-config golang-github-shopify-sarama-dev golang-github-segmentio-kafka-go-dev burrow)
fi
missing=()
for package in "${packages[@]}"; do
  [ "$(dpkg-query -W -f='${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
done
if [ ${#missing[@]} -gt 0 ]; then
  sudo=
  [ "$(id -u)" -eq 0 ] || sudo=sudo
  $sudo apt-get update -qq
  $sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
fi

# The optional packages are kafka-node's native snappy, which would download a binary.
[ -d "$here/node_modules/kafka-node" ] || (cd "$here" && npm ci --omit=optional --no-audit --no-fund --silent)

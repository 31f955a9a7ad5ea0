#!/usr/bin/env bash
# Builds librdkafka from the sources in Confluent's npm package, unless it is built, and prints its directory.
# Debian's release is too old for the consumer protocol. Needs npm, make, gcc, g++ and zlib's headers.
#   librdkafka-build.sh            the library, with librdkafka_member.c as "member" and librdkafka_worker.c as "worker"
#   librdkafka-build.sh --suite    also its own tests
set -euo pipefail
unset CDPATH
here=$(cd "$(dirname "$0")" && pwd)

package=@confluentinc/kafka-javascript@1.10.1
sha256=ada7d703bb1d3237e2292bfabf438d663b6160c9f1ac2a2406b5dc4257c81b66
directory=$(dirname "$here")/target/librdkafka-2.15.1

mkdir -p "$directory"
cd "$directory"
# Several tests call this at the same time.
exec 9>build.lock
! command -v flock >/dev/null || flock 9
quietly() {
  "$@" >> build.log 2>&1 || { echo "librdkafka: '$*' failed:" >&2; tail -20 build.log >&2; exit 1; }
}
if [ ! -f Makefile.config ]; then
  archive=$(npm pack --silent "$package")
  quietly sha256sum --check <<< "$sha256  $archive"
  tar xzf "$archive" --strip-components=3 package/deps/librdkafka
  rm "$archive"
  # Without optimisation it builds several times faster.
  quietly ./configure --disable-optimization --disable-debug-symbols --disable-curl --disable-gssapi --disable-zstd --disable-lz4-ext
fi
quietly make -C src
for program in member worker; do
  [ $program -nt "$here/librdkafka_$program.c" ] || quietly gcc -Wall -Wextra -Werror -isystem src -o $program "$here/librdkafka_$program.c" -Lsrc -lrdkafka "-Wl,-rpath,$directory/src"
done
if [ "${1:-}" = --suite ]; then
  quietly make -C src-cpp
  quietly make -C tests build
fi
echo "$directory"

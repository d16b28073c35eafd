#!/usr/bin/env bash
# One short life of a node, with names beyond ASCII. .ci/surroundings runs it in a writable folder, and sets KV to the launcher, LISTEN to
# the node's host, and ADDRESS to the host in URLs.
set -euo pipefail
export KVORUM_ENDPOINTS=http://$ADDRESS:8080 KVORUM_ADMIN=http://$ADDRESS:9080
work=$PWD
engines=(rocksdb lmdb leveldb memory)

fail() { echo "$*" >&2; tail -n 10 node.log >&2; exit 1; }

kv() { "$KV" "$@" --timeout=60s || fail "'kv $*' failed"; }

expect() { # expect TEXT ARGUMENT...
  local said
  said=$(kv "${@:2}")
  [[ $said == *"$1"* ]] || fail "'kv ${*:2}' printed '$said', and not '$1'"
}

# A service runs in a folder in which it can't write.
start() {
  (cd / && exec "$KV" serve --config="$work/knötchen.yaml") >>node.log 2>&1 &
  node=$!
  until curl -gfs -m 10 -o /dev/null "$KVORUM_ADMIN/health/ready"; do
    kill -0 "$node" 2>/dev/null || fail 'the node has ended'
    sleep 1
  done
}

stop() {
  local code=0
  kill "$node"
  wait "$node" || code=$?
  [ "$code" = 143 ] || fail "the node has ended with $code"
}

printf '%s\n' "data: '$work/däten'" 'name: knötchen' "host: '$LISTEN'" "form: '$ADDRESS'" 'form-shards: 1' >knötchen.yaml
printf '%s\n' key,value größe,groß 色,緑 >größen.csv
printf '%064d\n' 7 >schlüssel
backups=(--key-file=schlüssel)

start
kv put grün süß
for engine in "${engines[@]}"; do
  kv keyspaces create "$engine" --engine="$engine" --shards=1
  kv import größen.csv --keyspace="$engine"
done
kv backup create --to=rücklagen "${backups[@]}"
kv put grün sauer
kv backup restore latest --in=rücklagen --keyspace=default --as=restored "${backups[@]}"
stop

start
expect sauer get grün
expect süß get grün --keyspace=restored
for engine in "${engines[@]}"; do expect 緑 get 色 --keyspace="$engine"; done
expect knötchen nodes list
stop

grep -q knötchen node.log || fail "the log doesn't have the node's name"
if grep -E $'^\tat |level=severe' node.log; then fail 'the log has errors'; fi
open=$(find däten rücklagen -type d ! -perm -o=x -prune -o -type f -perm /o=rw -print)
[ -z "$open" ] || fail "other users can read or write these files: $open"

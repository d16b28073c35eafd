# A cluster of its own for a script that measures: sourced, never run.
#
# Data goes to a directory of its own under KV_BENCH_DIR (/var/tmp: /tmp may be memory, and a force of memory costs nothing), ports
# begin at KV_BENCH_PORT (18000). Both end with the script, however it ends.

unset CDPATH # else cd prints where it went
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
kvnode=${here%/*/*}/kvnode
launcher=$kvnode/bin/kv
self=$(basename "$0")
port=${KV_BENCH_PORT:-18000}
limit_seconds=600 # of one command; a script may set another
load=             # pid of what runs in the background and must not outlive the script
dir=
failed=0          # whether requests of a load failed
export LC_ALL=C.UTF-8 # figures have points, and sort is the same everywhere

fail() {
  printf '%s: %s\n' "$self" "$1" >&2
  exit "${2:-3}"
}

# The comment at a script's top is its help, and bench/run lists the first line of it.
help() { awk 'NR > 1 && !/^#/ { exit } NR > 1 { sub(/^# ?/, ""); print }' "$0"; }
usage() { printf '%s: %s\n  Try: bench/run %s --help\n' "$self" "$1" "$self" >&2; exit 2; }

need() { command -v "$1" >/dev/null || fail "$1 is needed (Debian, Ubuntu: apt install ${2:-$1})" 2; }

# A command in the background, for as long as limit_seconds: bash acts on a signal only between commands and while it waits.
begin() { timeout -k 10 "$limit_seconds" "$@" & load=$!; }
finish() {
  local code=0
  wait "$load" || code=$?
  load=
  return "$code"
}
run() { begin "$@"; finish; }

kv() { run "$launcher" "$@"; }
quietly() { kv "$@" >"$dir/kv.log" 2>&1 || { cat "$dir/kv.log" >&2; fail "kv $1 $2 failed"; }; }

# kv bench, with its report in a file.
bench() {
  local report=$1
  shift
  kv bench "$@" --json >"$report" 2>"$dir/bench.log" || load_failed "$report"
}

# Where some requests failed there is a report all the same, and measurements that took hours are not thrown away for them.
load_failed() {
  tail -n 2 "$dir/bench.log" >&2
  [ -s "$1" ] || fail 'the load failed'
  failed=1
}

# figures NAME: hands the JSON objects of its input, one for each round, to bench/run record.
figures() { jq -c --arg name "$1" '{name: $name} + map_values(numbers)' >>"${KV_BENCH_FIGURES:-/dev/null}"; }

# The end of a script that has printed its figures.
verdict() { [ "$failed" = 0 ] || fail 'some requests failed: the figures are those of the others'; }

# From here on the script cleans up when it ends. One that starts more than nodes then sets its own trap for EXIT.
make_directory() {
  trap 'exit 130' INT TERM HUP
  trap clean_up EXIT
  need curl
  kv --help >/dev/null || fail 'there is no kv' # which may have to be built, and says so
  dir=$(mktemp -d -p "${KV_BENCH_DIR:-/var/tmp}" kvorum-bench.XXXXXX)
  data=$dir/data
}

# Starts nodes with the options given and waits until they are ready.
start_cluster() {
  make_directory
  start_nodes "$@"
  nodes=$(find "$data" -maxdepth 1 -name 'node*' | wc -l)
  KVORUM_ENDPOINTS=$(addresses 1)
  KVORUM_ADMIN=$(addresses 101)
  export KVORUM_ENDPOINTS KVORUM_ADMIN
}

start_nodes() {
  kv local --detach --data "$data" --client-port $((port + 1)) --admin-port $((port + 101)) --peer-port $((port + 201)) "$@" \
    >"$dir/start.log" 2>&1 || { tail -n 5 "$dir/start.log" >&2; fail 'the nodes did not start'; }
}

# The same data, by processes that have compiled nothing yet.
restart_nodes() {
  kv local stop --data "$data" >"$dir/stop.log" 2>&1 || { tail -n 5 "$dir/stop.log" >&2; fail 'the nodes did not stop'; }
  start_nodes "$@"
}

addresses() { seq -s , -f 'http://127.0.0.1:%.0f' $((port + $1)) $((port + $1 + nodes - 1)); }

clean_up() {
  trap '' INT TERM HUP # half of it would leave nodes behind
  limit_seconds=60
  end_load
  stop_cluster
}

end_load() {
  local try
  [ -n "$load" ] || return 0
  kill "$load" 2>/dev/null || true
  for try in $(seq 100); do
    kill -0 "$load" 2>/dev/null || break
    [ "$try" -lt 100 ] || kill -9 "$load" 2>/dev/null || true
    sleep 0.1
  done
  finish 2>/dev/null || true
}

stop_cluster() {
  if [ -d "${data:-}" ]; then kv local stop --data "$data" >/dev/null 2>&1 || kill_nodes; fi
  if [ -n "$dir" ]; then rm -rf "$dir"; fi
  dir=
}

# Pids of the nodes, in order.
pids() { head -qn 1 "$data"/node*/pid; }
pid_of() { head -n 1 "$data/node$1/pid"; }

# ticks PID...: their user and system time together. The name before these fields may have blanks.
ticks() { local pid; for pid; do cat "/proc/$pid/stat"; done | awk '{ sub(/.*\) /, ""); sum += $12 + $13 } END { print sum }'; }

kill_nodes() { pids | xargs -r kill -9 2>/dev/null || true; }

# await SECONDS COMMAND...: until it succeeds.
await() {
  local end=$((SECONDS + $1))
  shift
  until "$@" 2>/dev/null; do
    [ "$SECONDS" -lt "$end" ] || fail "waited in vain for: $*"
    sleep 0.05
  done
}

# admin METHOD PATH [OPTION OF curl]...: asks the first node.
admin() { curl -sSf --max-time 10 -X "$1" "http://127.0.0.1:$((port + 101))$2" "${@:3}"; }
no_operation() { admin GET /admin/cluster | jq -e '.operations | length == 0' >/dev/null; }

# Writes tls.key and tls.crt, which is also its own CA. The nodes' settings for them are in tls_settings.
make_certificate() {
  tls_settings=(KVORUM_TLS_NODES=required KVORUM_TLS_NAME=localhost KVORUM_CLIENT_TLS_PORT=0 KVORUM_ADMIN_TLS_PORT=0
    "KVORUM_TLS_CERT=$dir/tls.crt" "KVORUM_TLS_KEY=$dir/tls.key" "KVORUM_TLS_CA=$dir/tls.crt")
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2 -subj /CN=bench \
    -addext subjectAltName=DNS:localhost,IP:127.0.0.1 -keyout "$dir/tls.key" -out "$dir/tls.crt" 2>"$dir/openssl.log" || fail 'openssl failed'
}

now_ms() { date +%s%3N; }

gone() { ! kill -0 "$1"; }

# Of one number a line.
median() { sort -n | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'; }

# Megabytes of each node, a line each.
rss() {
  local node
  for node in $(seq "$nodes"); do awk '/^VmRSS/ { printf "%.0f\n", $2 * 1024 / 1e6 }' "/proc/$(pid_of "$node")/status"; done
}

# anonymous_memory PID...: mebibytes, a line each.
anonymous_memory() { local pid; for pid; do awk '/^RssAnon/ { print $2 / 1024 }' "/proc/$pid/status"; done; }

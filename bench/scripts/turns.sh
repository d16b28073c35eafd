# Measures several loads in turns by the client in ../kvload: sourced after cluster.sh, never run.
#
# A load goes to a system, which is a keyspace unless a script defines address and pids_of anew. The system java is reached by the Java
# client (java.sh), the system python by ../python/load.py, and typescript and etcd3 by ../typescript/load.ts.

rounds=${ROUNDS:-5}
seconds=${SECONDS_EACH:-5}
read -ra etcd <<<"${ETCD:-etcd}"

build_client() {
  need go golang
  need jq
  (cd "$here/../kvload" && go build -trimpath -o "$dir/kvload" .) || fail 'the client could not be built'
}

install_python_client() {
  need python3 python3-venv
  run python3 -m venv "$dir/venv" || fail 'Python could not make a virtual environment'
  run "$dir/venv/bin/pip" install --quiet "$here/../../clients/python" "$(grep '^httpx==' "$here/../../clients/python/requirements-dev.txt")" ||
    fail 'the Python client could not be installed'
}

install_typescript_client() {
  need npm nodejs
  cp -R "$here/../typescript" "$dir"
  run "$here/../../.ci/client-packages" --typescript "$dir" || fail 'the TypeScript client could not be built'
  run npm install --prefix "$dir/typescript" --ignore-scripts --silent "$dir"/kvorum-typescript-*.tgz || fail 'etcd3 could not be installed'
}

# etcd_member N LISTEN_URL CLIENT_URL PEER_URL...: sets member_command for member N of those with these peer URLs.
etcd_member() {
  local number=$1 listen=$2 client=$3 each members=
  shift 3
  for each in $(seq $#); do members+=,e$each=${!each}; done
  member_command=("${etcd[@]}" --name "e$number" --data-dir "$dir/e$number" --log-level error --quota-backend-bytes 8000000000
    --listen-client-urls "$listen" --advertise-client-urls "$client"
    --listen-peer-urls "${!number}" --initial-advertise-peer-urls "${!number}" --initial-cluster "${members#,}")
}

etcd_peers=(http://127.0.0.1:{$((port + 311)),$((port + 312)),$((port + 313))})
etcd_url() { echo "http://127.0.0.1:$((port + 300 + $1))"; }

# etcd_address N...: these members, as kvload takes them.
etcd_address() { local each; for each; do etcd_url "$each"; done | paste -sd, | sed 's|http://||g; s|^|etcd://|'; }

# start_member N OPTION...: one of three on this machine; puts its pid into members.
start_member() {
  etcd_member "$1" "$(etcd_url "$1")" "$(etcd_url "$1")" "${etcd_peers[@]}"
  "${member_command[@]}" "${@:2}" >"$dir/e$1.log" 2>&1 &
  members[$1 - 1]=$!
}

start_etcd() {
  local i
  for i in 1 2 3; do start_member $i; done
  await 60 curl -sf -o /dev/null "$(etcd_url 1)/health"
}

# keyspace_address NAME [ENDPOINTS]
keyspace_address() {
  local endpoints=${2:-$KVORUM_ENDPOINTS}
  printf '%s/kv/%s' "${endpoints//,//kv/$1,}" "$1"
}
address() { keyspace_address "$1"; }
pids_of() { pids; }

# fill SYSTEM OPTION...: writes each key once, by few connections: new nodes may answer many batches at once with 503.
fill() { run "$dir/kvload" -fill -connections 4 "${@:2}" "$(address "$1")" || fail "$1 can't be filled"; }

# metric NODE NAME: its values, one a line.
metric() { curl -sSf --max-time 5 "http://127.0.0.1:$((port + 100 + $1))/metrics" | awk -v name="$2" 'index($0, name "{") == 1 { print $NF }'; }

# measure NAME SYSTEM OPTION...: one round, added to the file of that name.
measure() {
  local name=$1 client=(run "$dir/kvload" -pids)
  [ "$2" != java ] || client=(java_round)
  [ "$2" != python ] || client=(run "$dir/venv/bin/python" "$here/../python/load.py" -pids)
  [[ $2 != typescript && $2 != etcd3 ]] || client=(run node "$dir/typescript/load.ts" -pids)
  "${client[@]}" "$(pids_of "$2")" -warmup 0s -duration "${seconds}s" "${@:3}" "$(address "$2")" \
    >"$dir/$name.round" 2>"$dir/bench.log" || {
    jq -r '"\(.errors) requests failed: \(.lastError // "see above")"' "$dir/$name.round" >>"$dir/bench.log"
    load_failed "$dir/$name.round"
  }
  cat "$dir/$name.round" >>"$dir/$name"
  [ "$name" != watch ] || sleep 10 # until the node has noticed that all clients have gone
}

report() {
  figures "$1" <"$dir/$1"
  jq -rs --arg name "$1" 'def median(f): map(f) | sort | .[length / 2 | floor] | if . < 1 then . * 100 | round / 100 else . * 10 | round / 10 end;
    "\($name): \(median(.perSecond) | floor) keys/s, p50 \(median(.p50Ms)) ms, p99 \(median(.p99Ms)) ms, \(median(.cpuMicros)) µs of CPU a key"' "$dir/$1"
}

# ratio NAME OTHER: medians of the ratios of each round.
ratio() {
  jq -rn --arg name "$1 to $2" --slurpfile one "$dir/$1" --slurpfile other "$dir/$2" '
    def median(f): [$one, $other] | transpose | map((.[0] | f) / (.[1] | f)) | sort | .[length / 2 | floor] * 100 | round / 100;
    "\($name): keys/s \(median(.perSecond)), p50 \(median(.p50Ms)), p99 \(median(.p99Ms)), CPU \(median(.cpuMicros))"'
}

# compare NAME SYSTEM OPTION... -- NAME SYSTEM OPTION...: in turns, after a longer round that doesn't count.
compare() {
  local round case names=() cases=() words=()
  for case in "$@" --; do
    if [ "$case" = -- ]; then cases+=("${words[*]}"); words=(); else words+=("$case"); fi
  done
  for round in $(seq 0 "$rounds"); do
    for case in "${cases[@]}"; do
      read -ra words <<<"$case"
      [ "$round" != 1 ] || { names+=("${words[0]}"); rm -f "$dir/${words[0]}"; }
      seconds=$([ "$round" = 0 ] && echo "${WARMUP:-30}" || echo "${SECONDS_EACH:-5}")
      measure "${words[@]}"
    done
  done
  for case in "${names[@]}"; do report "$case"; done
}

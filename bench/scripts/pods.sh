# Three nodes with the memory that the image gives them in a pod: sourced after cluster.sh, never run.

nodes=3
node_pids=()

# start_pod NUMBER MEBIBYTES DATA
# The image's kv divides the memory of a container with one processor. It then calls this java, which hands the flags to the kv here.
start_pod() {
  local pod=$dir/pod$1
  mkdir "$pod"
  echo $(($2 << 20)) >"$pod/memory.max"
  echo '100000 100000' >"$pod/cpu.max"
  cat >"$pod/java" <<'JAVA'
#!/usr/bin/env bash
export KVORUM_JAVA_OPTS= PATH=${PATH#*:}
while [ "$1" != -jar ]; do
  case $1 in @* | -Djava.library.path=* | -XX:AOTCache=*) ;; *) KVORUM_JAVA_OPTS+=" $1" ;; esac
  shift
done
exec "$CHECKOUT_KV" "${@:3}"
JAVA
  chmod +x "$pod/java"
  PATH=$pod:$PATH KV_CGROUP=$pod CHECKOUT_KV=$launcher MALLOC_ARENA_MAX=2 sh "$kvnode/src/main/image/kv" serve \
    --name="node$1" --data="$3" --form="$(addresses 201 | sed 's|http://||g')" \
    --client-port=$((port + $1)) --admin-port=$((port + 100 + $1)) --peer-port=$((port + 200 + $1)) >"$dir/node$1.log" 2>&1 &
  node_pids+=($!)
}

await_pods() {
  local node
  KVORUM_ENDPOINTS=$(addresses 1)
  KVORUM_ADMIN=$(addresses 101)
  export KVORUM_ENDPOINTS KVORUM_ADMIN
  for node in $(seq $nodes); do await 180 is_ready_or_gone "$node"; check_nodes; done
  await 60 has_newest_level
}

kill_pods() { { kill -9 "${node_pids[@]}" || true; wait; } 2>/dev/null; }

is_ready() { curl -sf --max-time 10 -o /dev/null "http://127.0.0.1:$((port + 100 + $1))/health/ready"; }
is_ready_or_gone() { sleep 0.5; is_ready "$1" || gone "${node_pids[$1 - 1]}"; }
check_nodes() { local pid; for pid in "${node_pids[@]}"; do kill -0 "$pid" 2>/dev/null || fail 'failed: a node has ended' 1; done; }
has_newest_level() { admin GET /admin/upgrade | jq -e '.level == .newestLevel' >/dev/null; }

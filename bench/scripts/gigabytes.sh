# The nodes and the steps of large and large-etcd: sourced after cluster.sh, never run.

keys=${KEYS:-500000} bytes=${BYTES:-8192}
limit_seconds=3600 restores=0
# What the image gives a pod of 1 GiB.
export KVORUM_BLOCK_CACHE=65Mi KVORUM_WRITE_BUFFERS=106Mi MALLOC_ARENA_MAX=2
export KVORUM_JAVA_OPTS='-XX:InitialRAMPercentage=100 -XX:MaxDirectMemorySize=134m -XX:TrimNativeHeapInterval=8000 -XX:MaxHeapFreeRatio=100'

start_default_pods() { start_cluster --heap 467m --ready-timeout 5m; }

cluster_is() { admin GET /admin/cluster | jq -e "$1" >/dev/null || { sleep 0.5; false; }; }

# The coordinator's view takes a moment to show what has begun.
await_rest() {
  sleep 2
  await "$limit_seconds" cluster_is '.operations == [] and .survives.failure != "nothing" and
    ([.shards[].replicas[] | select(.adopting or .heard == false)] == []) and ([.nodes[] | select(.state != "member")] == [])'
}

lose_a_disk() {
  quietly local kill 3 --data "$data"
  find "$data/node3" -mindepth 1 -maxdepth 1 ! -name log ! -name '*.yaml' ! -name pid -exec rm -rf {} +
  sync
  sleep 2
}

rebuild() { quietly local start 3 --data "$data"; await_rest; }
backup() { quietly backup create --to "$dir/backups"; }
restore() { quietly backup restore latest --in "$dir/backups" --as "copy$((++restores))"; }

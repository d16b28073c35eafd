# Finds the cluster and the pod in which kv runs, and asks what the user may do.

pod_addresses= # of all nodes that have one

# Sets $cluster unless the user has named it. It asks for KVClusters, not for pods: one of two clusters may have none for a moment.
# find_cluster [ADVICE]: the advice is for a namespace without a cluster.
find_cluster() {
  [ -z "$cluster" ] || return 0
  local names
  names=$("${kubectl[@]}" get kvclusters.kvorum.dev -o 'jsonpath={.items[*].metadata.name}' </dev/null) ||
    fail 3 "the KVClusters can't be listed" "${1:-If you only lack the right to list them, name yours with --cluster.}"
  case $names in
    '') fail 3 'this namespace has no KVCluster' "${1:-"Name another with -n: 'kubectl get kv --all-namespaces' shows all clusters."}" ;;
    *' '*) fail 2 "this namespace has several clusters: $names" "Name one, as in --cluster ${names%% *}" ;;
  esac
  cluster=$names
}

# Sets $pod. One that isn't ready still tells the status of a cluster without a majority.
find_pod() {
  local listing name running ready address deleted best='' other=''
  local row='{.metadata.name}|{.status.containerStatuses[?(@.name=="kvnode")].state.running.startedAt}'
  row+='|{.status.conditions[?(@.type=="Ready")].status}|{.status.podIP}|{.metadata.deletionTimestamp}'
  if [ -n "$pod" ] && [ -z "$cluster" ]; then cluster=${pod%-*}; fi
  find_cluster
  listing=$("${kubectl[@]}" get pods -l "kvorum.dev/cluster=$cluster,app.kubernetes.io/component=node" \
    -o "jsonpath={range .items[*]}$row{\"\\n\"}{end}" </dev/null) || fail 3 "the pods of $cluster can't be listed"
  while IFS='|' read -r name running ready address deleted; do
    pod_addresses+=${address:+ $address}
    if [ -z "$running" ] || [ "$name" != "${pod:-$name}" ]; then continue; fi
    if [ "$ready" = True ] && [ -z "$deleted" ]; then best=${best:-$name}; else other=${other:-$name}; fi
  done <<<"$listing"
  [ -n "$best$other" ] || fail 3 "no pod ${pod:+$pod }of a cluster $cluster runs in this namespace" \
    "'$(advised get kv)' shows the clusters, and '$(advised describe kv "$cluster")' why one has no pods."
  pod=${best:-$other}
}

# is_denied VERB RESOURCE [OPTION]: kubectl exits with 1 for a denial and for an error, and prints an answer only for the denial.
is_denied() {
  local answer
  ! answer=$("${kubectl[@]}" auth can-i "$@" </dev/null 2>/dev/null) && [ -n "$answer" ]
}

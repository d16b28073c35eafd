# Finds out whether the cluster has lost its quorum, stops its nodes, and notices if they run again.

# Of the KVCluster. The reason and the message are those of its condition Progressing. The message is only shown.
generation='' observed_generation='' hibernates='' is_paused='' nodes_ready='' is_ready='' reason='' message='' empty_claims=''
bootstrap='' bootstrap_version=''
stateful_set_state='' wanted_pods=''
reported_empty='' # the claims whose running nodes have no data, with blanks around each

read_cluster() {
  local progressing='.status.conditions[?(@.type=="Progressing")]'
  read_object kvclusters.kvorum.dev "$cluster" generation=.metadata.generation observed_generation=.status.observedGeneration \
    hibernates=.spec.hibernate is_paused=.spec.pause nodes_ready=.status.nodesReady \
    'is_ready=.status.conditions[?(@.type=="Ready")].status' "reason=$progressing.reason" "message=$progressing.message" \
    'empty_claims=.status.emptyClaims[*]'
  [ -n "$generation" ] || fail 3 "this namespace has no KVCluster $cluster" 'If it was deleted, apply it again: it finds its volumes by their names.'
  read_object configmap "$cluster-bootstrap" bootstrap=.metadata.uid bootstrap_version=.metadata.resourceVersion
}

# The operator counts no node as serving unless the nodes reach the leader of shard 0. Its report stays if it is lost with the machines, so
# most pods have to be ready, too.
has_quorum() {
  [[ $observed_generation == "$generation" && $nodes_ready == [1-9]* ]] || return 1
  list_node_pods
  [ $((2 * $(grep -c '|True$' <<<"$listing"))) -gt "$(grep -c . <<<"$listing")" ]
}

check_quorum_is_lost() {
  local looks=0
  [ "$hibernates" != true ] || fail 3 "$cluster hibernates, so nobody can tell whether it has a quorum" \
    'Set spec.hibernate to false, and read its conditions: docs/operate/clusters.md' \
    "If you have begun the steps by hand, go on with them: $by_hand"
  [ "$is_paused" != true ] || fail 3 "$cluster is paused, so the operator wouldn't stop its nodes" 'Set spec.pause to false.'
  [ -n "$bootstrap" ] || fail 3 "$cluster has no ConfigMap $cluster-bootstrap, so it is not formed yet, or has lost that record" \
    "$(advised describe kv "$cluster")" 'docs/reference/conditions.md explains the reasons.'
  until has_lost_quorum; do
    ! has_quorum || fail_with_quorum
    check_machines # the operator's pods may be on them
    [ $((looks += 1)) -le "$looks_per_minute" ] || fail 3 "the operator doesn't report that $cluster has lost its quorum" \
      "Its last report is $reason: $message" 'Check that the operator runs, and find your case: docs/operate/disaster-recovery.md'
    progress "Waiting for the operator to say whether $cluster has a quorum."
    pause
    read_cluster
  done
}

# ClusterUnreachable may also mean that only the operator is cut off. Then pods are ready.
has_lost_quorum() {
  [ "$observed_generation" = "$generation" ] || return 1
  case $reason in
    QuorumLost | NoConductor | DataGone) ;;
    ClusterUnreachable) list_node_pods; [[ $listing != *'|True'* ]] ;;
    *) return 1 ;;
  esac
}

fail_with_quorum() {
  local more="If machines have failed in the last minute, Kubernetes may not have noticed it yet."
  [ -z "$phase" ] || more="To end the salvage that has begun: $(advised_salvage --abort)"
  record_version=''
  fail 3 "$cluster has a quorum, and $nodes_ready nodes serve: it needs no salvage" \
    'If it has lost some shards, follow docs/operate/lost-shards.md' 'If it has lost a node, follow docs/operate/replace-node.md' "$more"
}

list_node_pods() {
  list_objects pods "kvorum.dev/cluster=$cluster,app.kubernetes.io/component=node" \
    .metadata.name .spec.nodeName '.status.conditions[?(@.type=="Ready")].status'
}

# No node can run unless the StatefulSet is scaled up, and each scaling raises its generation. So while uid and generation of a StatefulSet
# without replicas stay the same, no node has run.
read_stateful_set() {
  local uid='' set_generation='' seen=''
  read_object statefulset "$cluster" uid=.metadata.uid set_generation=.metadata.generation seen=.status.observedGeneration \
    wanted_pods=.spec.replicas
  stateful_set_state=$uid/$set_generation
  [ "$seen" = "$set_generation" ] || [ "$wanted_pods" != 0 ] || wanted_pods=unknown
}

# What the operator says about empty claims holds for the state that the StatefulSet has after one more scaling, to no replicas.
note_awake_cluster() {
  forget_salvages
  read_stateful_set
  stopped_at=${stateful_set_state%/*}/${wanted_pods:+$((${stateful_set_state#*/} + 1))}
  reported_empty=" $empty_claims "
}

# Forgets the salvages if a node has run since. A StatefulSet that still waits for its scaling to no replicas is judged afterwards.
note_stopped_nodes() {
  read_stateful_set
  if [ "${wanted_pods:-0}" = 0 ] && [ "$stateful_set_state" != "$stopped_at" ]; then
    forget_salvages
    stopped_at=$stateful_set_state
  fi
}

stop_nodes() {
  local looks=0
  if [ "$hibernates" != true ]; then
    change "the nodes of $cluster can't be stopped" patch kvclusters.kvorum.dev "$cluster" --type=json \
      -p "[{op: test, path: /metadata/generation, value: $generation}, {op: add, path: /spec/hibernate, value: true}]"
  fi
  until are_nodes_stopped; do
    progress "Stopping the nodes of $cluster."
    if [ $((++looks % 10)) = 0 ]; then check_machines; fi
    [ $looks -le $((5 * looks_per_minute)) ] || fail 3 "the nodes of $cluster don't stop" \
      "Check that the operator runs, and look at the pods: $(advised get pods -l "kvorum.dev/cluster=$cluster")"
    pause
  done
  note_stopped_nodes
}

are_nodes_stopped() {
  read_cluster
  [ "$hibernates" = true ] || fail_woken
  [ "$bootstrap" = "$old_bootstrap" ] || fail_without_old_bootstrap
  read_stateful_set
  list_node_pods
  [ "${wanted_pods:-0}" = 0 ] && [ -z "$listing" ]
}

check_no_node_has_run() { { are_nodes_stopped && [ "$stateful_set_state" = "$stopped_at" ]; } || fail_woken; }

fail_woken() {
  fail 3 "something has woken $cluster, so its volumes may have newer writes than their backups" \
    'If Argo CD or Flux manages the cluster, suspend its sync. The next run salvages the volumes again.'
}

fail_without_old_bootstrap() {
  record_version=''
  fail 3 "somebody else has deleted or replaced the ConfigMap $cluster-bootstrap, so the claims may be those of a new cluster" \
    "Go on by hand: $by_hand. The ConfigMap $record lists the old volumes and their backups." \
    "To begin another salvage, first run: $(advised delete configmap "$record")"
}

# Only a person can know that a machine is off. A pod that still ran there could write to its volume after the salvage.
check_machines() {
  local machine uid='' is_up='' taints='' silent='' commands=() taint=node.kubernetes.io/out-of-service
  list_node_pods
  while IFS='|' read -r _ machine _; do
    [[ -n $machine && "$silent " != *" $machine "* ]] || continue
    read_object node "$machine" uid=.metadata.uid 'is_up=.status.conditions[?(@.type=="Ready")].status' 'taints=.spec.taints[*].key'
    [[ -n $uid && $is_up != True && " $taints " != *" $taint "* ]] || continue
    silent+=" $machine"
    commands+=("  $(advised taint node "$machine" "$taint=nodeshutdown:NoExecute")")
  done <<<"$listing"
  [ -n "$silent" ] || return 0
  rescue_deleted_claims
  fail 3 "pods of $cluster are on machines that don't answer, and may still run there:$silent" \
    'If these machines can come back, start them: that loses no write.' \
    'Otherwise make sure that they are off, tell Kubernetes so, and run this command again:' "${commands[@]}"
}

wake_cluster() { change "$cluster can't be woken" patch kvclusters.kvorum.dev "$cluster" --type=merge -p '{"spec":{"hibernate":false}}'; }

# kubectl kv report: one text that its sender can read first. It asks for no Secret, ConfigMap or key.

report_usage() {
  cat <<'USAGE'
Usage: kubectl kv report [-o=FILE] [--force]
Gather a cluster's resources, status, Events and logs in one text file, for a bug report.
It has no Secrets, tokens or stored values. What you may not read is noted and left out.
  -o, --output=FILE   Where to write; - is standard output. Default: kvorum-CLUSTER-TIME.txt.
      --force         Replace a file that exists.
USAGE
}

log_lines_max=5000

report() {
  local file=''
  if has -h --help; then report_usage; return; fi
  if take --output -o; then file=$value; fi
  refuse_operands_after 0
  refuse_words_except --force
  begin
  find_cluster
  "${kubectl[@]}" get kvclusters.kvorum.dev "$cluster" -o 'jsonpath={range .spec.pod.env[*]}{.value}{"\n"}{end}' >"$work/literals" ||
    fail 3 "the KVCluster $cluster can't be read"
  if [ "$file" = - ]; then redacted_report; else write_file "${file:-kvorum-$cluster-$(date -u +%Y%m%dT%H%M%SZ).txt}" redacted_report; fi
}

redacted_report() {
  gather </dev/null 2>&1 | LITERALS=$work/literals LC_ALL=C awk -f "$parts/redact.awk" || fail 5 "the report can't be written"
}

gather() {
  local kind own="app.kubernetes.io/instance=$cluster"
  own+=",app.kubernetes.io/name in (kvorum,kvorum-backup,kvorum-increment,kvorum-restore,kvorum-standby)"
  echo "Kvorum cluster $cluster, $(date -u +%Y-%m-%dT%H:%M:%SZ)"
  section version
  section get nodes -o wide -L topology.kubernetes.io/zone
  section get kvclusters.kvorum.dev "$cluster" -o yaml
  : >"$work/objects"
  for kind in kvkeyspaces kvusers kvrestores kvstandbys; do resources_of_cluster $kind.kvorum.dev; done
  section get pods -l "$own" -o wide
  for kind in statefulsets pods services ingresses networkpolicies poddisruptionbudgets cronjobs jobs; do
    section get $kind -l "$own" -o yaml
  done
  claims
  events
  printf '\n=== kv status\n'
  "$BASH" "$self" status --cluster="$cluster" ${pod:+"--pod=$pod"} "${kubectl[@]:1}"
  logs -l "$own"
  logs -l app.kubernetes.io/name=kvorum-operator --all-namespaces
  return 0
}

# These have no label, and name their cluster in the spec.
resources_of_cluster() {
  local kind name owner names=()
  printf '\n=== %s\n' "$1"
  list_objects "$1" >"$work/listed" || return
  cat "$work/listed" >>"$work/objects"
  while IFS='|' read -r kind name _ owner _; do
    if [ "$owner" = "$cluster" ]; then names+=("$name"); fi
  done <"$work/listed"
  if [ ${#names[@]} = 0 ]; then echo 'The cluster has none.'; else section get "$1" "${names[@]}" -o yaml; fi
}

# Prints KIND|NAME|UID|spec.cluster|CLAIM|LABEL OF THE CLUSTER|LABEL OF THE NAME|LABEL OF THE INSTANCE for all in the namespace.
list_objects() {
  local label row='{.kind}|{.metadata.name}|{.metadata.uid}|{.spec.cluster}|{.spec.target.claimName}'
  for label in 'kvorum\.dev/cluster' 'app\.kubernetes\.io/name' 'app\.kubernetes\.io/instance'; do row+="|{.metadata.labels.$label}"; done
  "${kubectl[@]}" get "$1" -o "jsonpath={range .items[*]}$row{\"\n\"}{end}"
}

# The claims of nodes lack the label of the instance, by which Argo CD would prune them. Those of backups are the user's, and have no label.
claims() {
  local name names=()
  section get persistentvolumeclaims -l "kvorum.dev/cluster=$cluster" -o yaml
  {
    "${kubectl[@]}" get kvclusters.kvorum.dev "$cluster" \
      -o 'jsonpath={.spec.backup.target.claimName}{"\n"}{.spec.restoreFrom.target.claimName}{"\n"}'
    awk -F '|' -v cluster="$cluster" '$4 == cluster { print $5 }' "$work/objects"
  } | sort -u >"$work/claims"
  while read -r name; do names+=(${name:+"$name"}); done <"$work/claims"
  if [ ${#names[@]} -gt 0 ]; then section get persistentvolumeclaims "${names[@]}" -o yaml; fi
}

events() {
  local row='{.involvedObject.kind}|{.involvedObject.name}|{.involvedObject.uid}|{.metadata.creationTimestamp} {.type} {.reason}'
  row+=' {.involvedObject.kind}/{.involvedObject.name} [{.count} {.lastTimestamp}]: {.message}'
  printf '\n=== Events\n'
  echo 'Kubernetes deletes an Event after an hour by default, and microk8s after 5 minutes.'
  echo 'So a missing Event proves nothing: the conditions, Jobs and logs reach further back.'
  echo 'The brackets have how often an Event has happened, and when last, if Kubernetes has counted it.'
  "${kubectl[@]}" get events --sort-by=.metadata.creationTimestamp -o "jsonpath={range .items[*]}event|$row{\"\\n\"}{end}" \
    >"$work/events" || return
  {
    list_objects kvclusters.kvorum.dev
    list_objects statefulsets,pods,persistentvolumeclaims,services,ingresses,networkpolicies,poddisruptionbudgets,cronjobs,jobs
  } >>"$work/objects" 2>/dev/null # the sections above show what can't be read
  awk -v cluster="$cluster" -f "$parts/events.awk" part=objects "$work/objects" part=claims "$work/claims" part=events "$work/events"
}

section() {
  printf '\n=== kubectl %s\n' "$*"
  "${kubectl[@]}" "$@"
}

# logs SELECTION...: of Kvorum's own container, which is not always the first. What a sidecar logs is unknown.
logs() {
  local namespace name containers restarts container
  local row='{.metadata.namespace}|{.metadata.name}|{.spec.containers[*].name}|{.status.containerStatuses[*].restartCount}'
  printf '\n=== Logs of %s\n' "$*"
  "${kubectl[@]}" get pods "$@" -o "jsonpath={range .items[*]}$row{\"\\n\"}{end}" >"$work/pods"
  while IFS='|' read -r namespace name containers restarts; do
    for container in $containers; do
      case $container in kvnode | backup | operator) ;; *) continue ;; esac
      set -- logs "$name" --namespace="$namespace" -c "$container" --tail=$log_lines_max
      section "$@" </dev/null
      case $restarts in *[1-9]*) section "$@" --previous </dev/null ;; esac
    done
  done <"$work/pods"
}

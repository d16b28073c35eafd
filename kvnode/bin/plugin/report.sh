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
  local kind own="app.kubernetes.io/instance=$cluster,app.kubernetes.io/name in (kvorum,kvorum-backup,kvorum-increment,kvorum-restore)"
  echo "Kvorum cluster $cluster, $(date -u +%Y-%m-%dT%H:%M:%SZ)"
  section version
  section get nodes -o wide -L topology.kubernetes.io/zone
  section get kvclusters.kvorum.dev "$cluster" -o yaml
  for kind in kvkeyspaces kvusers kvrestores; do section get $kind.kvorum.dev -o yaml; done
  section get pods -l "$own" -o wide
  for kind in statefulsets pods persistentvolumeclaims services ingresses networkpolicies poddisruptionbudgets cronjobs jobs; do
    section get $kind -l "$own" -o yaml
  done
  printf '\n=== Events\n'
  "${kubectl[@]}" get events --sort-by=.metadata.creationTimestamp |
    awk -v own="^(kv[a-z]+/|[a-z]+/(data-)?$cluster(-|\$))" 'NR == 1 || $4 ~ own'
  printf '\n=== kv status\n'
  "$BASH" "$self" status --cluster="$cluster" ${pod:+"--pod=$pod"} "${kubectl[@]:1}"
  logs -l "$own"
  logs -l app.kubernetes.io/name=kvorum-operator --all-namespaces
  return 0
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

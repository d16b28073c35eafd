# Runs kv in pods of the backup image. A pod is named after what it does, so a later run finds the pod that an earlier one has started.

scratch_claim='' needs_chown='' restore_image=''
pod_exit_code='' pod_result=''

pod_options='scratch image pull_secret run_as requests limits'

# Each has a variable in the record. A run with other options would replace the pod that an earlier run has started.
recall_pod_options() {
  local name variable
  for name in $pod_options; do
    variable=option_$name
    if take "--${name/_/-}"; then printf -v "$variable" %s "$value"; fi
    [ -z "${!variable}" ] || prepend_option "--${name/_/-}=${!variable}"
  done
}

forget_pod_options() {
  local name
  for name in $pod_options; do printf -v "option_$name" %s ''; done
}

# Only the image comes from the cluster's backups. The pods have to read the nodes' files, on the nodes' machines, and the keyspaces of the
# engine memory need as much memory as they had in a node.
read_salvage_pod_settings() {
  local at=.spec.template.spec registry='' node_context='' node_requests='' node_limits='' node_affinity='' own_secrets='' own_policy=''
  local node_owner='' node_memory=''
  local container="$at.containers[?(@.name==\"kvnode\")]"
  read_pod_settings
  read_object kvclusters.kvorum.dev "$cluster" registry=.spec.imageRegistry needs_chown=.spec.storage.chown tolerations=.spec.pod.tolerations \
    node_selector=.spec.pod.nodeSelector node_affinity=.spec.pod.affinity.nodeAffinity own_policy=.spec.pod.imagePullPolicy restore_image=.spec.backup.image
  read_object statefulset "$cluster" "node_context=$at.securityContext" "own_secrets=$at.imagePullSecrets" \
    "node_owner=$(owner_template "$at")" "node_memory=$container.resources.limits.memory" \
    "node_requests=$(resources_template "$container.resources.requests")" "node_limits=$(resources_template "$container.resources.limits")"
  [ -n "$node_context" ] || read_node_settings_of_spec
  image=${restore_image:-$image}
  image=${image:-${registry:-docker.io}/${default_image#docker.io/}} pull_policy=${pull_policy:-$own_policy}
  if [ -n "$node_context" ]; then context=$node_context owner=$node_owner; fi
  pull_secrets=${pull_secrets:-$own_secrets} affinity=${node_affinity:+"{nodeAffinity: $node_affinity}"}
  if [ -n "$node_memory" ]; then requests=$node_requests limits=$node_limits; else limits+=,memory=1Gi; fi
  variables+='{name: MEMORY_BYTES, valueFrom: {resourceFieldRef: {resource: limits.memory}}}, '
}

# A cluster whose volumes were gone when it was applied has no StatefulSet. This sets the variables of read_salvage_pod_settings.
read_node_settings_of_spec() {
  local user='' has_platform_ids='' names='' name
  read_object kvclusters.kvorum.dev "$cluster" user=.spec.pod.securityContext.runAsUser has_platform_ids=.spec.pod.platformIds \
    'names=.spec.pod.imagePullSecrets[*]' node_memory=.spec.resources.limits.memory \
    "node_requests=$(resources_template .spec.resources.requests)" "node_limits=$(resources_template .spec.resources.limits)"
  for name in $names; do own_secrets+="${own_secrets:+, }{name: $(quoted "$name")}"; done
  own_secrets=${own_secrets:+[$own_secrets]}
  [ "$has_platform_ids" != true ] || user=${user:-platform}
  if [ -n "$user" ] && ! has --run-as; then prepend_option "--run-as=$user"; fi
}

# shellcheck disable=SC2016 # the pod's shell expands it
pod_script='export KV_BACKUP_HEAP="${KV_BACKUP_HEAP:-$((MEMORY_BYTES / 2097152))m}"; exec kv "$@"'

# A pod can only read a node's claim.
node_mount='{name: node, mountPath: /node, readOnly: true}'
node_volume() { echo "{name: node, persistentVolumeClaim: {claimName: $1, readOnly: true}}"; }

# salvage_spec CLAIM: of the pod that saves a node's claim.
salvage_spec() {
  local scratch=/tmp mounts=$node_mount written=${claim:+data} volumes
  local arguments='backup, salvage, --skip-empty, --id-file, /dev/termination-log, --data, /node/kvorum'
  volumes=$(node_volume "$1")
  if has --plain; then arguments+=', --plain'; fi
  if [ -n "$scratch_claim" ]; then
    scratch=/scratch/copies written+=' scratch'
    mounts+=', {name: scratch, mountPath: /scratch}'
    volumes+=", {name: scratch, persistentVolumeClaim: {claimName: $(quoted "$scratch_claim")}}"
  fi
  pod_spec write "$pod_script" "$arguments, --scratch, $scratch, --to, $(target_place)" "$mounts" "$volumes"
  # shellcheck disable=SC2086 # a word for each volume
  if [ "$needs_chown" = true ] && [ -n "$written" ]; then chown_containers $written; fi
}

# chown_containers VOLUME...: as storage.chown does for a node, they give the top folder of each volume to the pod's user.
chown_containers() {
  local volume
  [[ $owner == ?*:?* ]] || return 0
  echo '  initContainers:'
  for volume; do
    container_head "chown-$volume"
    cat <<END
    command: [sh, -c, '[ "\$(stat -c %u:%g /data)" = $owner ] || chown $owner /data']
    securityContext: {runAsNonRoot: false, runAsUser: 0, runAsGroup: 0, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true,
      capabilities: {drop: [ALL], add: [CHOWN]}}
    volumeMounts: [{name: $volume, mountPath: /data}]
END
  done
}

# run_pod SPEC: prints the pod's log, and sets $pod_exit_code and $pod_result. They are empty if the pod doesn't start in time. The old
# bootstrap record owns the pod, so Kubernetes deletes one that a suspended run creates beside the new cluster.
run_pod() {
  local name uid='' selector=--selector=kvorum.dev/salvage=$cluster prefix=${cluster:0:40}
  name=${prefix%-}-salvage-$(checksum "$old_bootstrap" "$stopped_at" "$1")
  change "failed pods can't be deleted" delete pods "$selector" --field-selector=status.phase=Failed --timeout=1m
  change "unfinished pods can't be deleted" delete pods "$selector" "--field-selector=status.phase!=Succeeded,metadata.name!=$name" --wait=false
  read_object pod "$name" uid=.metadata.uid
  [ -n "$uid" ] || create_object "the pod $name can't be created" "
apiVersion: v1
kind: Pod
metadata:
  name: $name
  labels: {app.kubernetes.io/name: kvorum-backup, app.kubernetes.io/instance: $(quoted "$cluster"), kvorum.dev/salvage: $(quoted "$cluster")}
  ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: $cluster-bootstrap, uid: $(quoted "$old_bootstrap")}]
spec:
$1" "'kubectl kv salvage --help' lists the options that change the pod."
  await_pod "$name"
  [ -n "$pod_exit_code" ] || return 0
  "${kubectl[@]}" logs "$name" -c backup </dev/null | sed 's/^/  /' || fail 3 "the log of the pod $name can't be read"
  # With a sidecar, the phase of this pod would not become Failed.
  [ "$pod_exit_code" = 0 ] || change "the pod $name can't be deleted" delete pod "$name" --ignore-not-found
}

await_pod() {
  local looks=0 pod_phase='' deleted='' started='' scheduled='' waiting='' ended_by='' why='' minutes_max
  while true; do
    read_object pod "$1" pod_phase=.status.phase deleted=.metadata.deletionTimestamp "started=$container_state.running.startedAt" \
      "pod_exit_code=$container_state.terminated.exitCode" "pod_result=$container_state.terminated.message" \
      'scheduled=.status.conditions[?(@.type=="PodScheduled")].status' "waiting=$container_state.waiting.reason" \
      ended_by=.status.reason why=.status.message
    [ -z "$pod_exit_code" ] || [ -n "$ended_by" ] || return 0
    if [ -z "$pod_phase" ] || [ -n "$deleted" ]; then fail 3 "the pod $1 was deleted before it had ended"; fi
    [ "$pod_phase" != Failed ] || fail_pod "$1" "has failed${why:+: $why}" "If its machine has no room for a copy of the volume, add --scratch."
    case $waiting in
      *Image*) fail_pod "$1" "can't pull its image" '--image names another one, and --pull-secret a Secret for its registry.' ;;
      *Error) fail_pod "$1" "can't start" "Check the Secret and the ServiceAccount of $(describe_target)." ;;
    esac
    if [ "$scheduled" = False ]; then minutes_max=1; else minutes_max=5; fi
    looks=$((looks + 1))
    if [ -z "$started" ] && [ $looks -gt $((minutes_max * looks_per_minute)) ]; then
      echo "  The pod $1 doesn't start:"
      show_warnings "$1"
      return
    fi
    if [ $((looks % 10)) = 0 ]; then check_no_node_has_run; show_pod_progress "$1" "$started"; fi
    pause
  done
}

show_pod_progress() {
  local line="waiting for the pod $1 to start"
  if [ -n "$2" ]; then line=$("${kubectl[@]}" logs "$1" -c backup --tail=1 </dev/null); fi
  progress "  ($line)"
}

show_warnings() {
  "${kubectl[@]}" get events "--field-selector=involvedObject.name=$1,type=Warning" -o 'jsonpath={range .items[*]}  {.message}{"\n"}{end}' </dev/null
}

# fail_pod NAME PROBLEM [ADVICE...]
fail_pod() {
  show_warnings "$1" >&2
  fail 3 "the pod $1 $2" "${@:3}"
}

# A pod keeps its claims from being deleted, also after it has ended.
delete_pods() { change "the pods of the salvage can't be deleted" delete pods "--selector=kvorum.dev/salvage=$cluster" --wait=false; }

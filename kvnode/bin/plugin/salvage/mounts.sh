# A pod mounts a node's volume together with the claims of the target and of --scratch. Storage may tie these claims to one machine, as that
# of microk8s does. A healthy volume on another machine must not count as lost then, because the user would leave its writes out.

machines='' # see read_machines

# The claim that this command creates has the class of the nodes' volumes. So it will be tied like the first volume that is saved.
check_mounts() {
  local name volume i reached
  for name in $claim $scratch_claim; do
    read_object persistentvolumeclaim "$name" volume=.spec.volumeName
    if [ -n "$volume" ]; then
      read_machines "$volume"
      [ -n "$machines" ] || fail_with_tied_claim "no ready machine can mount the claim $name"
      reached=$machines
    elif [ "$name" = "$claim" ] && { [ "$claim" = "$made_claim" ] || lacks_target_claim; }; then
      reached=''
    else
      continue
    fi
    for ((i = 0; i < ${#volume_names[@]}; i++)); do
      [[ -z ${volume_outcomes[i]} && $reached != any ]] || continue
      read_machines "${volume_names[i]}"
      [ "${machines:-any}" != any ] || continue
      reached=${reached:-$machines}
      grep -qFx -e "$machines" <<<"$reached" ||
        fail_with_tied_claim "no machine can mount ${volume_claims[i]} together with the claim $name"
    done
  done
}

# read_machines VOLUME: sets $machines to a line for each ready machine that can mount the volume. It is "any" unless one label decides that.
read_machines() {
  local at='.spec.nodeAffinity.required.nodeSelectorTerms[*].matchExpressions[*]' key='' operator='' allowed=''
  read_object persistentvolume "$1" "key=$at.key" "operator=$at.operator" "allowed=$at.values[*]"
  machines=any
  [ "$operator" = In ] || return 0
  list_objects nodes '' .metadata.name '.status.conditions[?(@.type=="Ready")].status' ".metadata.labels.${key//./\\.}"
  machines=$(awk -F '|' -v allowed=" $allowed " '$2 == "True" && $3 != "" && index(allowed, " " $3 " ") { print "node/" $1 }' <<<"$listing")
}

# check_volume_is_the_obstacle INDEX: for a volume whose pod has not started. It fails if a pod with that volume alone starts.
check_volume_is_the_obstacle() {
  local name=${volume_claims[$1]} others=$claim${claim:+${scratch_claim:+ and }}$scratch_claim
  [ -n "$others" ] || return 0
  read_machines "${volume_names[$1]}"
  [ -n "$machines" ] || return 0
  echo "Trying $name alone:"
  run_pod "$(claim='' pod_spec read 'echo "It can be mounted."' probe "$node_mount" "$(node_volume "$name")")"
  [ -n "$pod_exit_code" ] || return 0
  delete_pods # the next run has to try again
  fail_with_tied_claim "$name can be mounted, but not together with the claim $others"
}

fail_with_tied_claim() {
  fail 3 "$1" 'Name a target that the machines of all volumes reach: a bucket with --to, or a claim on network storage with --claim.' \
    "If the volumes that are left are on one machine, a new claim is enough: give --claim a name that isn't in use." \
    ${scratch_claim:+'The claim of --scratch has to reach these machines too. --forget-options takes that option back.'}
}

# The volumes of the old cluster. The record keeps them by their names, because they outlive their claims.

# For each volume: its name, the claim by which a pod reads it, and the outcome of its salvage. The outcome is the id of a verified backup,
# "empty", "left-out", or nothing if the salvage is still to come.
volume_names=() volume_claims=() volume_outcomes=()

claim_rows=''     # NAME|VOLUME|VERSION|DELETED for each claim of the old cluster
unbound_claims='' # those that have no volume

add_volume() {
  volume_claims+=("$1")
  volume_names+=("$2")
  volume_outcomes+=("$3")
}

# Prints the index of a volume, or fails.
volume_index() {
  local i
  for ((i = 0; i < ${#volume_names[@]}; i++)); do
    if [ "${volume_names[i]}" = "$1" ]; then echo $i; return; fi
  done
  return 1
}

is_backup_id() { [[ $1 == [0-9]* ]]; }

# Claims that were restored by hand may lack the cluster's label, so their names count.
is_node_claim() { [[ $1 == "data-$cluster-"[0-9]* && ${1#"data-$cluster-"} != *[!0-9]* ]]; }

# The name of the claim that reads a volume whose own claim is deleted.
reading_claim() { echo "$cluster-old-$(checksum "$1")"; }

list_claims() {
  local row name volume
  claim_rows=''
  list_objects persistentvolumeclaims '' .metadata.name .spec.volumeName .metadata.resourceVersion .metadata.deletionTimestamp
  for row in $listing; do
    IFS='|' read -r name volume _ <<<"$row"
    if is_node_claim "$name" || [[ $name == "$cluster-old-"* && $name == "$(reading_claim "$volume")" ]]; then claim_rows+=" $row"; fi
  done
}

# Adds the volumes of all claims and the rescued ones, and applies what the operator and the user have said about them.
list_volumes() {
  local row name volume deleted i claimed=''
  unbound_claims=''
  list_claims
  for row in $claim_rows; do
    IFS='|' read -r name volume _ deleted <<<"$row"
    if [ -z "$volume" ]; then unbound_claims+=" $name"; continue; fi
    i=$(volume_index "$volume") || { i=${#volume_names[@]}; add_volume "$name" "$volume" ''; }
    if [[ $reported_empty == *" $name "* ]]; then volume_outcomes[i]=empty; fi
    if [ -z "$deleted" ]; then volume_claims[i]=$name claimed+=" $volume "; fi
  done
  reported_empty=''
  list_objects persistentvolumes "$(rescued_label)" .metadata.name
  for volume in $listing; do volume_index "$volume" >/dev/null || add_volume '' "$volume" ''; done
  for ((i = 0; i < ${#volume_names[@]}; i++)); do
    if [[ -z ${volume_outcomes[i]} && $claimed != *" ${volume_names[i]} "* ]]; then volume_claims[i]=$(reading_claim "${volume_names[i]}"); fi
  done
  apply_decisions
}

apply_decisions() {
  local name i option
  for name in $given_left_out; do
    [[ " ${volume_claims[*]:-}$unbound_claims " == *" $name "* ]] ||
      fail 2 "$cluster has no claim $name to leave out" "Its claims are: ${volume_claims[*]:-none}"
    for ((i = 0; i < ${#volume_names[@]}; i++)); do
      if [ "${volume_claims[i]}" = "$name" ]; then volume_outcomes[i]=left-out; fi
    done
  done
  for option in $given_accepted; do
    [[ "$accepted " == *" $option "* ]] || accepted+=" $option"
  done
  if chooses_volumes; then chosen_backup=''; else chosen_backup=${given_backup:-$chosen_backup}; fi
  apply_preferences
}

# The preferences of this run win over earlier ones. A preference ends when its volume is left out, or is salvaged again.
apply_preferences() {
  local id all=$given_preferred$preferred
  preferred=''
  for id in $all; do
    if [[ " ${volume_outcomes[*]:-} " == *" $id "* ]]; then
      [[ "$preferred " == *" $id "* ]] || preferred+=" $id"
    elif [[ "$given_preferred " == *" $id "* ]]; then
      fail 2 "no volume is salvaged as backup $id, so it can't be preferred" "This shows their backups: $(advised_salvage --dry-run)"
    fi
  done
}

forget_decisions() {
  local i
  for ((i = 0; i < ${#volume_names[@]}; i++)); do
    if [ "${volume_outcomes[i]}" = left-out ]; then volume_outcomes[i]=''; fi
  done
  accepted='' preferred='' chosen_backup=''
}

# A node has run, or may: its volume can have changed, and the user has decided on another situation.
forget_salvages() {
  local i
  forget_backups 'a node may have run since'
  forget_decisions
  for ((i = 0; i < ${#volume_names[@]}; i++)); do volume_outcomes[i]=''; done
}

why_salvaged_again=''

# forget_backups REASON
forget_backups() {
  local i
  for ((i = 0; i < ${#volume_names[@]}; i++)); do
    if is_backup_id "${volume_outcomes[i]}"; then volume_outcomes[i]='' why_salvaged_again=$1; fi
  done
}

# Makes Kubernetes keep each volume when its claim is deleted. That includes the empty ones, and those that are left out.
retain_volumes() {
  local volume
  for volume in ${volume_names[@]+"${volume_names[@]}"}; do retain_volume "$volume"; done
}

retain_volume() {
  local policy='' holder=''
  read_object persistentvolume "$1" policy=.spec.persistentVolumeReclaimPolicy holder=.spec.claimRef.name
  case $policy in '' | Retain) return ;; esac
  change "the volume $1 can't be retained" patch persistentvolume "$1" --type=merge -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
  echo "The volume $1 of $holder is retained."
}

# A claim that somebody has deleted stays only until its pod ends, and then Kubernetes deletes its volume. So this comes before any advice
# that ends a pod. The label lets list_volumes find the volume after its claim has gone.
rescue_deleted_claims() {
  local row name volume deleted
  list_claims
  for row in $claim_rows; do
    IFS='|' read -r name volume _ deleted <<<"$row"
    [[ -n $volume && -n $deleted ]] || continue
    ! has --dry-run || fail 3 "the claim $name is being deleted, and its volume would go as soon as its pod ends" \
      "Leave its machine as it is, and run this command without --dry-run. That keeps the volume, and says what to do next."
    retain_volume "$volume"
    change "the volume $volume can't be labelled" label persistentvolume "$volume" "$(rescued_label)" --overwrite
  done
}

rescued_label() { echo "kvorum.dev/rescued=$bootstrap"; }

# claim_volume INDEX: gives the volume a claim again if its own is deleted. Says why, and fails, if no pod can mount the volume.
claim_volume() {
  local name=${volume_claims[$1]} volume=${volume_names[$1]} state='' holder='' size='' class='' modes=''
  read_object persistentvolume "$volume" state=.status.phase holder=.spec.claimRef.name size=.spec.capacity.storage \
    class=.spec.storageClassName modes=.spec.accessModes
  [ -n "$size" ] || { echo "  Its volume $volume doesn't exist."; return 1; }
  [[ $claim_rows != *" $name|"* ]] || return 0
  if [ "$holder" != "$name" ] || [ "$state" = Released ]; then
    [ "$state" = Released ] || { echo "  Its volume $volume is still $state to the claim $holder, which may be about to go."; return 1; }
    change "the volume $volume can't be reserved for a new claim" patch persistentvolume "$volume" --type=merge \
      -p "{\"spec\":{\"claimRef\":{\"name\":\"$name\",\"uid\":null,\"resourceVersion\":null}}}"
  fi
  create_claim "$name" "accessModes: $modes, storageClassName: $(quoted "$class"), volumeName: $(quoted "$volume")" "$size"
}

# create_claim NAME MEMBERS SIZE
create_claim() {
  create_object "the claim $1 can't be created" "
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: $1, labels: {app.kubernetes.io/name: kvorum-salvage}}
spec: {$2, resources: {requests: {storage: $(quoted "$3")}}}"
}

# Saves each volume as a backup, and checks that these backups together have all data.

# One pod runs at a time, because the target may be a claim that only one machine can mount. A volume that can't be mounted doesn't keep
# the others from being saved.
save_volumes() {
  local i unsaved=''
  for ((i = 0; i < ${#volume_names[@]}; i++)); do
    [ -n "${volume_outcomes[i]}" ] || save_volume $i
    [ -n "${volume_outcomes[i]}" ] || unsaved+=${unsaved:+,}${volume_claims[i]}
  done
  [ -z "$unsaved" ] || fail 3 "these claims may have data, and can't be mounted: ${unsaved//,/, }" \
    "If their volumes are gone for good, add --leave-out=$unsaved to go on without their data."
}

save_volume() {
  local name=${volume_claims[$1]}
  echo "Salvaging $name:"
  claim_volume "$1" || return 0
  create_target_claim
  run_pod "$(salvage_spec "$name")"
  case $pod_exit_code:$pod_result in
    :*) check_volume_is_the_obstacle "$1"; return ;;
    0:empty | 0:[0-9]*) volume_outcomes[$1]=$pod_result ;;
    8:*) fail 3 "$name is not salvaged, because the backups in $(describe_target) are encrypted, and the pod has no key" \
      'Name a Secret that has KV_BACKUP_KEY with --secret. To save the volumes without encryption, add --plain.' ;;
  esac
  [ -n "${volume_outcomes[$1]}" ] ||
    fail_in_pod "$name is not salvaged" "If the volume itself can't be read, add --leave-out=$name to go on without its data."
  write_record
}

# fail_in_pod PROBLEM [ADVICE...]
fail_in_pod() {
  case $pod_exit_code in
    2) fail 3 "$1; the lines above say why" "If kv lacks an option, the image $image is older than this plugin: see spec.backup.image." ;;
    137) fail 3 "$1, because its pod was killed" 'If the pod lacked memory, add more, as in --limits=memory=4Gi' ;;
    *) fail 3 "$1; the lines above say why" "${@:2}" ;;
  esac
}

lacks_target_claim() {
  local uid=''
  [ -n "$claim" ] || return 1
  read_object persistentvolumeclaim "$claim" uid=.metadata.uid
  [ -z "$uid" ]
}

create_target_claim() {
  local class=''
  [ "$claim" != "$cluster-salvage" ] || made_claim=$claim # an earlier salvage may have made it
  lacks_target_claim || return 0
  made_claim=$claim
  write_record
  read_object kvclusters.kvorum.dev "$cluster" class=.spec.storage.class
  create_claim "$claim" "accessModes: [ReadWriteOnce]${class:+, storageClassName: $(quoted "$class")}" "$(target_size)"
  echo "The claim $claim is created for the backups."
}

# The size of all volumes that may have data. A backup is smaller than its volume, which also has the log.
target_size() {
  local size='' count=0 i
  read_object kvclusters.kvorum.dev "$cluster" size=.spec.storage.size
  for ((i = 0; i < ${#volume_names[@]}; i++)); do
    [ -n "${volume_outcomes[i]}" ] || count=$((count + 1))
  done
  awk -v count=$((count > 0 ? count : 1)) '{ unit = $0; sub(/^[+0-9.]+/, "", unit); printf "%.0f%s\n", int((substr($0, 1, length($0) - length(unit))) * count + 0.999), unit }' <<<"$size"
}

# Sets $backups. It happens before the claims are released, while the user can still wake the old cluster or salvage one more volume.
check_backups() {
  local i ids='' arguments='backup, plan' word image=${restore_image:-$image} # the image that will restore them has to read them
  local back='--forget-options takes back your earlier decisions, such as --leave-out and --restore.'
  local other="To begin with a regular backup instead, add --restore=ID. 'kubectl kv backup list' shows the ids."
  for ((i = 0; i < ${#volume_names[@]}; i++)); do
    if is_backup_id "${volume_outcomes[i]}"; then ids+=" ${volume_outcomes[i]}"; fi
  done
  ids=${chosen_backup:-${ids# }}
  [ -n "$ids" ] || fail 3 "no volume of $cluster has data" "$other" "$back"
  for word in $ids $accepted; do arguments+=", $(quoted "$word")"; done
  [ -n "$chosen_backup" ] || for word in $preferred; do arguments+=", --prefer=$word"; done
  echo 'Checking what the new cluster will have:'
  run_pod "$(pod_spec read "$pod_script" "$arguments, --in, $(target_place)")"
  case $pod_exit_code in
    0) ;;
    '') fail 3 "the backups in $(describe_target) can't be checked" ;;
    8) fail 3 'the new cluster may lack data, and only you can decide what is acceptable' \
      'To decide, run this command again with the options that are named above.' "$other" "$back" ;;
    *) fail_in_pod "these backups can't be restored: $ids" 'To go on without the backup of a claim, add --leave-out=CLAIM.' "$back" ;;
  esac
  [ -n "$backups" ] || read_object kvclusters.kvorum.dev "$cluster" former_restore_from=.spec.restoreFrom
  backups=${ids// /,}
  write_record
}

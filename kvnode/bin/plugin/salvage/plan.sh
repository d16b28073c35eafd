# Tells the user what a salvage will do, and asks whether it may.

target_text() { echo "$url|$claim"; }

describe_target() { echo "${url:-the claim $claim}"; }

choose_default_target() { [ -n "$url$claim" ] || claim=$cluster-salvage; }

show_plan() {
  if [ "$hibernates" = true ]; then
    echo "The salvage of $cluster has begun, and the cluster hibernates."
  else
    printf '%s\n' "$cluster has no quorum. The operator reports $reason: $message"
  fi
  [ -z "$why_salvaged_again" ] || echo "The volumes are salvaged again, because $why_salvaged_again."
  echo
  show_claims
  show_released_volumes
  echo
  echo "The backups go to $(describe_target)$(describe_new_claim)."
  show_other_target
  show_decisions
  cat <<END

The command stops the nodes and saves each volume that may have data. Then it deletes the claims, and forms the cluster anew from the
backups. The old volumes are kept, so the new cluster needs a second set. Suspend the sync of Argo CD or Flux until the command has ended.

What may be lost:
  - The last writes, which only the lost volumes have. The command prints the time of each shard's last write.
  - Writes and deletions in leaderless keyspaces that have reached none of the salvaged volumes.
  - The users that have no KVUser. The applications of KVUsers keep their Secrets.
If the nodes are only starting, or the lost volumes can come back, don't go on: waiting loses no write.
Until the new cluster is ready, an ingress may answer 404 for keys that exist.
END
  [ "${phase:-saving}" != saving ] || echo "Until the claims are deleted, this wakes the old cluster again: $(advised_salvage --abort)"
  echo
}

show_claims() {
  local i name state rows='CLAIM|VOLUME|STATE'
  for ((i = 0; i < ${#volume_names[@]}; i++)); do
    case ${volume_outcomes[i]} in
      '') state='may have data' ;;
      empty) state='empty' ;;
      left-out) state='left out by you; its data is not restored' ;;
      *) state="salvaged as backup ${volume_outcomes[i]}" ;;
    esac
    rows+=$'\n'"${volume_claims[i]}|${volume_names[i]}|$state"
  done
  for name in $unbound_claims; do rows+=$'\n'"$name|none|empty"; done
  awk -F '|' '
    { rows[NR] = $0; for (i = 1; i <= 2; i++) if (length($i) > widths[i]) widths[i] = length($i) }
    END { for (r = 1; r <= NR; r++) { split(rows[r], cell, "|"); printf "  %-" widths[1] "s  %-" widths[2] "s  %s\n", cell[1], cell[2], cell[3] } }
  ' <<<"$rows"
  [[ $rows != *$'\n'"$cluster-old-"* ]] || echo "A claim named $cluster-old-... reads an old volume whose own claim an earlier run has deleted."
}

# They may also be those of an earlier cluster of this name, so the command leaves them alone.
show_released_volumes() {
  local namespace='' row volume state holder_namespace holder
  read_object kvclusters.kvorum.dev "$cluster" namespace=.metadata.namespace
  list_objects persistentvolumes '' .metadata.name .status.phase .spec.claimRef.namespace .spec.claimRef.name
  for row in $listing; do
    IFS='|' read -r volume state holder_namespace holder <<<"$row"
    if [ "$state|$holder_namespace" != "Released|$namespace" ] || ! is_node_claim "$holder" || volume_index "$volume" >/dev/null; then continue; fi
    echo "The released volume $volume once had the claim $holder, and is not salvaged. If it has data of this cluster, give it back to"
    echo "that claim first: $by_hand#a-volume-without-a-claim"
  done
}

show_other_target() {
  local regular_url='' regular_claim=''
  read_object kvclusters.kvorum.dev "$cluster" regular_url=.spec.backup.target.url regular_claim=.spec.backup.target.claimName
  [ -n "$regular_url$regular_claim" ] && [ "$regular_url|$regular_claim" != "$(target_text)" ] || return 0
  echo "The regular backups are in another place. So the command can't tell whether they have newer writes, and --restore can't name them."
}

show_decisions() {
  local option
  [ -z "$chosen_backup" ] || echo "The new cluster begins with the backup $chosen_backup, and not with the data of the volumes."
  for option in $accepted; do
    case $option in
      --incomplete) echo 'You have accepted the loss of the shards that no volume has.' ;;
      --ignore-newer-backup) echo 'You have accepted that a regular backup has newer writes than the volumes.' ;;
      *) echo "You have accepted the loss of these keyspaces: ${option#*=}" ;;
    esac
  done
  [ -z "$preferred" ] || echo "Where the volumes can't prove which copy is newer, you prefer these backups, in this order:$preferred"
  [[ -z $chosen_backup$accepted$preferred && " ${volume_outcomes[*]:-} " != *' left-out '* ]] ||
    echo '--forget-options takes your decisions back.'
}

describe_new_claim() {
  if lacks_target_claim; then echo ", which will be created with $(target_size)"; fi
}

# Otherwise no pod would start, and the nodes' claims would seem to be the cause.
check_scratch_claim() {
  local uid=''
  [ -n "$scratch_claim" ] || return 0
  read_object persistentvolumeclaim "$scratch_claim" uid=.metadata.uid
  [ -n "$uid" ] || fail 2 "there is no claim $scratch_claim for --scratch" 'Create it, with room for a copy of one volume.'
}

# A missing right would otherwise show only when the cluster is half taken apart.
check_rights() {
  local right missing=''
  echo 'Checking your rights in Kubernetes.'
  for right in {list,create,update,patch,delete}' configmaps' 'patch '{kvclusters.kvorum.dev,persistentvolumes,secrets} 'list secrets' \
    {create,delete}' pods' 'get pods --subresource=log' {create,patch,delete}' persistentvolumeclaims' \
    {get,list,patch,delete}' kvrestores.kvorum.dev' {get,list}' nodes' 'list storageclasses'; do
    # shellcheck disable=SC2086 # a right has several words
    if is_denied $right; then missing+="${missing:+, }$right"; fi
  done
  [ -z "$missing" ] || fail 3 "you lack these rights in Kubernetes: $missing" 'Ask an administrator to run this command.'
}

confirm() {
  local answer
  ! has --yes || return 0
  printf 'To go on, type the name of the cluster (%s): ' "$cluster" >&2
  IFS= read -r answer
  [ -t 0 ] || echo >&2
  [ "${answer%$'\r'}" = "$cluster" ] || fail 2 "that is not the cluster's name, so nothing was changed" 'In a script, add --yes.'
}

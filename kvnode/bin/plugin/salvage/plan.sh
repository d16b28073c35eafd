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
  [ -z "$has_forgotten_backups" ] || echo 'The volumes are salvaged again, because a node may have run since, or the target has changed.'
  echo
  show_claims
  echo
  echo "The backups go to $(describe_target)$(describe_new_claim)."
  [ -z "$chosen_backup" ] || echo "The new cluster begins with the backup $chosen_backup, and not with the data of the volumes."
  [ -z "$accepted" ] || echo "You have accepted:$accepted"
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
}

describe_new_claim() {
  if lacks_target_claim; then echo ", which will be created with $(target_size)"; fi
}

# A missing right would otherwise show only when the cluster is half taken apart.
check_rights() {
  local right missing=''
  for right in {create,update,patch,delete}:configmaps patch:{kvclusters.kvorum.dev,persistentvolumes,secrets} list:secrets \
    {create,delete}:pods {patch,delete}:{persistentvolumeclaims,kvrestores.kvorum.dev}; do
    case $("${kubectl[@]}" auth can-i "${right%:*}" "${right#*:}" </dev/null 2>/dev/null) in no*) missing+="${missing:+, }${right/:/ }" ;; esac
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

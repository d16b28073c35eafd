# Wakes the cluster after its old claims are gone, and waits until the applications can use it. Nothing here touches a claim.

restored_backup='' is_complete=yes

start_new_cluster() {
  read_cluster
  if [ -z "$bootstrap" ]; then check_storage_class; name_backups; wake_cluster; else check_new_cluster_is_intact; fi
  await_initial_restore
  report_restore
  await_users
  set_restore_from '' # no later recovery may begin with this old data
  phase=finished
  write_record
  echo
  [ -n "$is_complete" ] || fail 3 "$cluster is formed anew, but not all went as planned; see above" \
    "When all is in order, this lists what remains to do: $(advised_salvage)"
  echo "$cluster serves again, and the applications keep their Secrets."
  list_remaining_work
}

# The run that has started the new cluster may have ended long ago.
check_new_cluster_is_intact() {
  local awaited=''
  read_object configmap "$cluster-bootstrap" 'awaited=.metadata.annotations.kvorum\.dev/awaits-restore'
  [ "$hibernates" != true ] || fail_after_salvage "$cluster was formed anew, and hibernates now" 'To finish its salvage, set spec.hibernate to false.'
  [ -n "$awaited" ] || ! has_lost_quorum || fail_after_salvage "$cluster was formed anew, and has no quorum now: $message"
}

# fail_after_salvage PROBLEM [ADVICE...]
fail_after_salvage() {
  record_version=''
  fail 3 "$@" "To begin another salvage, of the volumes that it has now, first run: $(advised delete configmap "$record")"
}

# The operator repeats a restore that fails, so only a failure that lasts ends the command.
await_initial_restore() {
  local formed='' awaited='' looks=0 failures=0 waits=0 at='.metadata.annotations.kvorum\.dev/'
  echo "Starting the new cluster. If this command ends early, run it again to finish."
  while true; do
    read_object configmap "$cluster-bootstrap" formed=.metadata.uid "awaited=${at}awaits-restore" "restored_backup=${at}initial-backup"
    if [ -n "$formed" ] && [ -z "$awaited" ]; then break; fi
    read_cluster
    [ "$formed|$reason|$observed_generation" != "|RecordLost|$generation" ] || fail_with_old_folders
    if [ "$reason" = RestoreFailed ]; then failures=$((failures + 1)); else failures=0; fi
    if [ $failures = 1 ]; then echo "  An attempt has failed, and the operator tries again: $message"; fi
    if [ $((looks++ % 10)) = 0 ] && [ $failures = 0 ] && [ "$observed_generation" = "$generation" ]; then progress "  $reason: $message"; fi
    [ $failures -le "$looks_per_minute" ] || fail 3 "the restore fails: $message" "Correct spec.restoreFrom or its cause: $by_hand#if-the-restore-fails"
    if [ -z "$formed" ] && [ $((waits += 1)) = $((2 * looks_per_minute)) ]; then
      echo "  The new pods need machines, and new volumes: the old ones aren't handed out again. See: $(advised get pods,pvc)"
    fi
    pause
  done
  [ -n "$restored_backup" ] ||
    fail_after_salvage "$cluster was formed anew without its data, because something has removed spec.restoreFrom" \
      "Stop the applications, and restore $backups from $(describe_target) with a KVRestore: docs/operate/kubernetes-restore.md#salvage-volumes"
}

report_restore() {
  local outcome='' warnings=''
  read_object kvrestores.kvorum.dev "$cluster-initial" 'outcome=.status.conditions[?(@.type=="Complete")].message'
  warnings=$("${kubectl[@]}" get kvrestores.kvorum.dev "$cluster-initial" --ignore-not-found \
    -o 'jsonpath={range .status.warnings[*]}  Warning: {@}{"\n"}{end}' </dev/null) || fail 3 "the KVRestore $cluster-initial can't be read"
  printf '%s\n' "The restore has ended: ${outcome:-backup $restored_backup is restored}" ${warnings:+"$warnings"}
  if [[ ,$backups, != *",$restored_backup,"* ]]; then
    is_complete=''
    echo "Somebody has changed spec.restoreFrom: the cluster has begun with $restored_backup, and not with $backups."
  fi
}

# The operator takes a Secret back when the new cluster knows its token.
await_users() {
  local looks=0 entry waiting replaced row
  while true; do
    read_cluster
    list_user_secrets
    waiting='' replaced=''
    for entry in $tokens; do
      row=$(grep -F -- "${entry%%:*}|KVUser|" <<<"$listing" | grep "^${entry%%:*}|")
      if [ -z "$row" ]; then waiting+=" ${entry%%:*}"; elif [ "$(token_start "${row##*|}")" != "${entry#*:}" ]; then replaced+=" ${entry%%:*}"; fi
    done
    if [ -z "$waiting" ] && [ "$is_ready" = True ] || [ $((looks += 1)) -gt $((3 * looks_per_minute)) ]; then break; fi
    progress "Waiting until all nodes serve, and know the tokens of the applications."
    pause
  done
  [ -z "$waiting$replaced" ] && [ "$is_ready" = True ] || is_complete=''
  [ "$is_ready" = True ] || echo "Not all nodes serve: $(advised describe kv "$cluster")"
  [ -z "$waiting" ] || echo "The cluster doesn't know the tokens of these Secrets yet:$waiting. See: $(advised get kvusers)"
  [ -z "$replaced" ] || echo "These Secrets have new tokens, so restart the applications that use them:$replaced"
}

report_earlier_salvage() {
  echo "A salvage of $cluster has finished earlier, so nothing was changed."
  has_quorum || fail_after_salvage "$cluster doesn't serve now"
  list_remaining_work
}

list_remaining_work() {
  local i name saved=() volumes='' shared='' unread='' regular_claim=''
  for ((i = 0; i < ${#volume_names[@]}; i++)); do
    if [ "${volume_outcomes[i]}" = left-out ]; then unread+=" ${volume_names[i]}"; else saved+=("${volume_names[i]}"); fi
  done
  list_shared_volumes ${saved[@]+"${saved[@]}"}
  for name in ${saved[@]+"${saved[@]}"}; do
    if grep -qFx -- "$name" <<<"$listing"; then shared+=" $name"; else volumes+="${volumes:+ }$name"; fi
  done
  read_object kvclusters.kvorum.dev "$cluster" regular_claim=.spec.backup.target.claimName
  cat <<END

What remains to do:
  - Check that the applications find their data, and create the users again that have no KVUser.
  - Resume the sync of Argo CD or Flux, if you have suspended it.
  - Remove the taint node.kubernetes.io/out-of-service from each machine that you bring back.
  - Make a backup of the new cluster: docs/operate/kubernetes-backup.md
  - After that backup, delete the old volumes and what this command has left:
END
  [ -z "$volumes" ] || echo "      $(advised patch pv "$volumes" -p "'{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Delete\"}}'")"
  [ "${made_claim:-$regular_claim}" = "$regular_claim" ] || echo "      $(advised delete pvc "$made_claim") # unless your backups go there"
  echo "      $(advised delete configmap "$record")"
  [ -z "$volumes" ] || echo "  - If a volume stays although its policy is Delete, its folder stays too: $by_hand#delete-the-old-volumes"
  [ -z "$shared" ] || echo "  - Never give these old volumes the policy Delete, because other volumes use their folders:$shared"
  [ -z "$unread" ] || echo "  - These volumes were left out. Keep them if they may become readable again:$unread"
}

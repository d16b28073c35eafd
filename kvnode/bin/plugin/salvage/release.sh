# Gives up the old cluster: its claims and its bootstrap record. It deletes only objects that it has labelled in the version that it has
# checked, so a run that was suspended for long can't delete an object of the same name that belongs to the new cluster.

released_label() { echo "kvorum.dev/salvaged=$old_bootstrap"; }

# label_released KIND NAME VERSION
label_released() { change "$1 $2 has changed, or can't be labelled" label "$1" "$2" "$(released_label)" --overwrite "--resource-version=$3"; }

# Sets $listing to NAME|OWNERS|TOKEN for the Secrets of the cluster's KVUsers.
list_user_secrets() {
  list_objects secrets "app.kubernetes.io/name=kvorum,app.kubernetes.io/instance=$cluster,!kvorum.dev/cluster" \
    .metadata.name '.metadata.ownerReferences[*].kind' .data.token
}

# The start of a token in base64. It has only the token's id, which is no secret.
token_start() { echo "${1:0:20}"; }

# The operator gives the token of a Secret without an owner to the new cluster. It would replace the token of any other Secret.
release_secrets() {
  local name owners token owned=''
  list_user_secrets
  while IFS='|' read -r name owners token; do
    [ "$owners" = KVUser ] || continue
    owned+=" $name"
    tokens="$(tr ' ' '\n' <<<"$tokens" | grep -v "^$name:" | tr '\n' ' ')$name:$(token_start "$token")"
  done <<<"$listing"
  write_record
  for name in $owned; do
    change "the Secret $name can't be released from its owner" patch secret "$name" --type=merge -p '{"metadata":{"ownerReferences":null}}'
  done
}

# restoreFrom has no effect on the old cluster. It is set first, so that whoever wakes the cluster from now on can't form an empty one.
name_backups() {
  local first=${backups%%,*} others='' incomplete=false prefer='' salvage='' target='' at=.spec.restoreFrom
  local got_first='' got_others='' got_incomplete='' got_prefer='' got_url='' got_claim=''
  [[ $backups != *,* ]] || others=${backups#*,}
  if [ -z "$chosen_backup" ]; then
    [[ "$accepted " != *' --incomplete '* ]] || incomplete=true
    prefer=${preferred# }
    salvage=", salvage: {incomplete: $incomplete${others:+, otherBackups: $(quoted "$others")}${prefer:+, prefer: [${prefer// /, }]}}"
  fi
  target="${url:+url: $(quoted "$url")}${claim:+claimName: $(quoted "$claim")}${secret:+, secretName: $(quoted "$secret")}"
  target+="${ca:+, caConfigMap: $(quoted "$ca")}${account:+, serviceAccountName: $(quoted "$account")}"
  set_restore_from "{backup: $(quoted "$first"), target: {$target}$salvage}"
  read_object kvclusters.kvorum.dev "$cluster" "got_first=$at.backup" "got_others=$at.salvage.otherBackups" \
    "got_incomplete=$at.salvage.incomplete" "got_prefer=$at.salvage.prefer[*]" "got_url=$at.target.url" "got_claim=$at.target.claimName"
  [ "$got_first|$got_others|${got_incomplete:-false}|$got_prefer|$got_url|$got_claim" = "$first|$others|$incomplete|$prefer|$(target_text)" ] ||
    fail 3 "Kubernetes has not stored spec.restoreFrom of $cluster as it was sent" \
      'Upgrade the operator and its CRDs: docs/operate/upgrading.md#on-kubernetes'
}

# set_restore_from VALUE: an empty value removes the field.
set_restore_from() {
  local patch=(--type=merge -p '{"spec":{"restoreFrom":null}}')
  [ -z "$1" ] || patch=(--type=json -p "[{op: add, path: /spec/restoreFrom, value: $1}]")
  change "spec.restoreFrom of $cluster can't be set" patch kvclusters.kvorum.dev "$cluster" "${patch[@]}"
}

release_claims() {
  local row name volume version deleted looks=0
  delete_pods
  list_claims
  for row in $claim_rows; do
    IFS='|' read -r name volume version deleted <<<"$row"
    [ -z "$volume" ] || check_may_release "$name" "$volume"
    [ -n "$deleted" ] || label_released persistentvolumeclaim "$name" "$version"
  done
  check_no_node_has_run
  phase=releasing
  write_record
  echo 'Releasing the old claims. From here on, the old cluster can no longer be woken.'
  change "the old claims can't be deleted" delete persistentvolumeclaims "--selector=$(released_label)" --wait=false
  until check_no_node_has_run; list_claims; [ -z "$claim_rows" ]; do
    name=${claim_rows%%|*}
    [ $((looks += 1)) -le $((2 * looks_per_minute)) ] ||
      fail 3 "the claim$name is still there" "A pod may use it: $(advised describe pvc "${name# }")"
    pause
  done
}

# check_may_release CLAIM VOLUME
check_may_release() {
  local i policy=''
  if ! i=$(volume_index "$2") || [ -z "${volume_outcomes[i]}" ]; then fail 3 "the claim $1 has got a volume that is not salvaged yet"; fi
  read_object persistentvolume "$2" policy=.spec.persistentVolumeReclaimPolicy
  [ "${policy:-Retain}" = Retain ] || fail 3 "the volume $2 of $1 has the reclaim policy $policy again, so it would be deleted with its claim" \
    'Find out what has changed the policy back.'
}

# A cluster that has begun with a backup has a KVRestore, which the new cluster would take for its own.
release_bootstrap() {
  local restore_version=''
  read_object kvrestores.kvorum.dev "$cluster-initial" restore_version=.metadata.resourceVersion
  check_no_node_has_run
  phase=restoring
  write_record
  if [ -n "$restore_version" ]; then
    label_released kvrestores.kvorum.dev "$cluster-initial" "$restore_version"
    change "the old KVRestore can't be deleted" delete kvrestores.kvorum.dev "--selector=$(released_label)" --timeout=2m
  fi
  label_released configmap "$cluster-bootstrap" "$bootstrap_version"
  change "the old bootstrap record can't be deleted" delete configmaps "--selector=$(released_label)" --timeout=2m
}

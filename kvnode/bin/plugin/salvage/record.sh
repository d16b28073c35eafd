# The progress of a salvage, in the ConfigMap CLUSTER-salvage. Each write expects the version that this run has seen last. So when a second
# run writes the record, the first one ends at its next write.

record='' record_version=''

# saving:    no claim is released, and the old cluster can be woken.
# releasing: claims may be deleted.
# restoring: all old claims are deleted, and the bootstrap record may be.
# finished:  the new cluster has the data.
phase=''

old_bootstrap=''       # the uid of the old cluster's bootstrap record
stopped_at=''          # the state of the StatefulSet in which the volumes are salvaged; see read_stateful_set
accepted=''            # the options of 'kv backup plan' by which the user has accepted a loss
preferred=''           # the ids of the volumes' backups that the user has named with --prefer
chosen_backup=''       # the regular backup that the user prefers to the volumes
backups=''             # the ids that restoreFrom gets, with commas between them
former_restore_from='' # as JSON
tokens=''              # SECRET:START for each Secret of a KVUser; see token_start
made_claim=''          # the claim that this command has created for the backups

recorded_variables='phase old_bootstrap stopped_at accepted preferred chosen_backup backups former_restore_from tokens made_claim url claim
  secret ca account option_scratch option_image option_pull_secret option_run_as option_requests option_limits'

read_record() {
  local name fields=() rows='' volume outcome
  record=$cluster-salvage
  for name in $recorded_variables; do fields+=("$name=.data.$name"); done
  read_object configmap "$record" record_version=.metadata.resourceVersion rows=.data.volumes "${fields[@]}"
  if [ -n "$record_version" ] && [ -z "$phase" ]; then
    fail 3 "the ConfigMap $record is not a record of this command" 'The command needs that name for its progress.'
  fi
  for name in $rows; do
    IFS='|' read -r name volume outcome <<<"$name"
    add_volume "$name" "$volume" "$outcome"
  done
}

write_record() {
  local action=create version
  [ -z "$record_version" ] || action=replace
  if ! version=$(record_manifest | "${kubectl[@]}" "$action" -f - -o 'jsonpath={.metadata.resourceVersion}'); then
    fail 3 "the progress can't be recorded in the ConfigMap $record" 'If somebody else runs this command too, let only one of you go on.'
  fi
  record_version=$version
}

# The member "run" makes each run change the record, even if it has made no progress.
record_manifest() {
  local name i rows=''
  for ((i = 0; i < ${#volume_names[@]}; i++)); do rows+="${rows:+ }${volume_claims[i]}|${volume_names[i]}|${volume_outcomes[i]}"; done
  cat <<END
apiVersion: v1
kind: ConfigMap
metadata:
  name: $record
  resourceVersion: $(quoted "$record_version")
  labels: {app.kubernetes.io/name: kvorum-salvage}
data:
  run: $(quoted "${work##*.}")
  volumes: $(quoted "$rows")
END
  for name in $recorded_variables; do printf '  %s: %s\n' "$name" "$(quoted "${!name}")"; done
}

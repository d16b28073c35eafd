# kubectl kv salvage: the steps of docs/reference/salvage-by-hand.md, with their checks.
#
# The command may be killed anywhere, so each step can be repeated, and record.sh keeps the progress in Kubernetes. The cluster's bootstrap
# record tells the old cluster from the new one: no new cluster forms while the old record exists, and the command deletes that record
# last. So as long as it exists, all claims are the old cluster's. Once it is gone, the command touches no claim.

by_hand=docs/reference/salvage-by-hand.md

. "$parts/salvage/objects.sh"
. "$parts/salvage/record.sh"
. "$parts/salvage/old-cluster.sh"
. "$parts/salvage/volumes.sh"
. "$parts/salvage/folders.sh"
. "$parts/salvage/mounts.sh"
. "$parts/salvage/plan.sh"
. "$parts/salvage/pods.sh"
. "$parts/salvage/saving.sh"
. "$parts/salvage/release.sh"
. "$parts/salvage/new-cluster.sh"

salvage_usage() {
  cat <<'USAGE'
Usage: kubectl kv salvage [--dry-run] [--to=URL | --claim=NAME] [OPTION...]
Recover a cluster that has lost most of its volumes for good. It stops the nodes, saves each volume
that is left as a backup, and forms the cluster anew from these backups. The applications keep
their Secrets. It shows its plan, asks before it begins, and never deletes an old volume.
If it stops or is killed, run it again, also on another machine.
      --dry-run                Show the plan, and change nothing.
      --yes                    Don't ask for the cluster's name.
      --abort                  Wake the old cluster again. That works until its claims are released.

Where the backups go. Default: spec.backup.target, or else a new claim CLUSTER-salvage.
      --to=URL                 s3://bucket/prefix.
      --claim=NAME             A PersistentVolumeClaim. It is created if it doesn't exist.
      --secret=NAME            A Secret with the variables for S3, and KV_BACKUP_KEY.
      --ca-config-map=NAME     A ConfigMap with the store's private CA as ca.crt.
      --service-account=NAME   In place of access keys: a ServiceAccount with an IAM role.

Your decisions. The command stops and names the option when it needs one.
      --leave-out=CLAIM,...    Go on without the data of these claims.
      --incomplete             Go on without the keys of shards that no volume has.
      --without-keyspace=NAME,...
                               Accept that these keyspaces can't be salvaged, such as dropped ones.
      --ignore-newer-backup    Restore the volumes although a regular backup has newer writes.
      --plain                  Save the volumes without a key, although the cluster's backups in
                                 the target are encrypted. Give it to each run.
      --prefer=ID              Take this volume's backup where the volumes can't prove which copy of
                                 a shard is newer. It may be repeated.
      --restore=ID             Begin the new cluster with this regular backup in place of the volumes.

The pods that read the volumes have the user, resources and placement of the nodes.
      --scratch=CLAIM          A claim with room for a copy of one volume. Default: the disk of
                                 the pod's machine.
      --image, --pull-secret, --run-as, --requests, --limits
                               As in 'kubectl kv backup list --help'.

A run remembers the options of earlier runs.
      --forget-options         Forget the decisions, and the options for the pods.

Examples:
  kubectl kv salvage --dry-run
  kubectl kv salvage --to s3://backups/demo --secret demo-backup
  kubectl kv salvage --leave-out data-demo-0,data-demo-1
USAGE
}

salvage() {
  if has -h --help; then salvage_usage; return; fi
  refuse_operands_after 0
  if has --abort && [ ${#words[@]} != 1 ]; then fail 2 '--abort takes no other option of salvage'; fi
  begin
  trap 'say_how_to_go_on $?; clean_up' EXIT
  find_cluster
  read_cluster
  read_record
  if has --abort; then abort_salvage; return; fi
  if [ "$phase" = restoring ] && [ -n "$bootstrap" ] && [ "$bootstrap" != "$old_bootstrap" ]; then say_that_options_are_late; fi
  take_options
  if [ -z "$phase" ] || [ "$bootstrap" = "$old_bootstrap" ]; then
    give_up_old_cluster
  elif [ "$phase" = finished ]; then
    report_earlier_salvage
    return
  elif [ "$phase" != restoring ]; then
    fail_without_old_bootstrap
  elif has --dry-run; then
    echo "The old claims of $cluster are released. A run without --dry-run starts the new cluster, and waits for its restore."
    exit 0
  fi
  start_new_cluster
}

give_up_old_cluster() {
  survey
  show_plan
  check_scratch_claim
  check_machines
  check_rights
  check_storage_class
  check_mounts
  if has --dry-run; then echo 'Nothing was changed.'; exit 0; fi
  confirm
  survey # the answer may have taken long
  phase=${phase:-saving} old_bootstrap=$bootstrap
  write_record
  retain_volumes
  stop_nodes
  list_volumes
  write_record
  retain_volumes
  save_volumes
  check_backups
  release_secrets
  name_backups
  release_claims
  release_bootstrap
}

# Reads the old cluster and its volumes, and changes nothing.
survey() {
  local was=$bootstrap
  read_cluster
  [ "$bootstrap" = "$was" ] || fail 3 "$cluster was formed anew in the meantime"
  if [ -z "$phase" ] || [ "$hibernates" != true ]; then
    check_quorum_is_lost
    note_awake_cluster
  else
    note_stopped_nodes
  fi
  list_volumes
  choose_default_target
}

say_that_options_are_late() {
  has --to --claim --secret --ca-config-map --service-account --restore --incomplete --prefer --leave-out || return 0
  echo "The new cluster is formed, so options change nothing any more. To change its restore, see $by_hand#if-the-restore-fails"
}

take_options() {
  local recorded_target recorded_url=$url recorded_claim=$claim
  if has --forget-options && [ "$bootstrap" = "$old_bootstrap" ]; then forget_decisions; forget_pod_options; fi
  recorded_target=$(target_text)
  url='' claim=''
  take_target --to
  if [ -z "$url$claim" ]; then
    url=$recorded_url claim=$recorded_claim
    [ -n "$url$claim" ] || read_target
  fi
  take_store_options
  if [ -n "$phase" ] && [ "$(target_text)" != "$recorded_target" ] && [ "$bootstrap" = "$old_bootstrap" ]; then
    forget_backups 'the target has changed'
  fi
  recall_pod_options
  if take --scratch; then check_name --scratch "$value"; scratch_claim=$value; fi
  if is_node_claim "$claim" || is_node_claim "$scratch_claim"; then fail 2 "--claim and --scratch can't be the claim of a node"; fi
  take_decisions
  read_salvage_pod_settings
  take_pod_options
  refuse_words_except --dry-run --yes --incomplete --ignore-newer-backup --plain --forget-options
}

# The decisions of this run. Those of earlier runs are in the record, and end when a node runs again.
given_left_out='' given_accepted='' given_preferred='' given_backup=''

take_decisions() {
  local option
  for option in --incomplete --ignore-newer-backup; do
    if has $option; then given_accepted+=" $option"; fi
  done
  if take --without-keyspace; then
    [[ $value != *[!a-zA-Z0-9_.~+,-]* ]] || fail 2 "--without-keyspace can't be '$value'" 'Separate the names by commas.'
    given_accepted+=" --without-keyspace=$value"
  fi
  if take --leave-out; then
    given_left_out=${value//,/ }
    check_name --leave-out "${value//,/.}"
  fi
  take_each --prefer
  for value in ${values[@]+"${values[@]}"}; do
    check_backup_id --prefer "$value"
    given_preferred+=" $value"
  done
  if take --restore; then
    check_backup_id --restore "$value"
    ! chooses_volumes ||
      fail 2 '--restore begins with a regular backup, and --incomplete, --ignore-newer-backup and --prefer with the volumes' \
        'Give only one of them.'
    given_backup=$value
  fi
}

check_backup_id() { [[ $2 == [0-9]* && $2 != *[!0-9a-zA-Z-]* ]] || fail 2 "$1 can't be '$2'" "'kubectl kv backup list' shows the ids."; }

# Whether an option of this run makes the new cluster begin with the volumes, and not with a regular backup.
chooses_volumes() { has --incomplete --ignore-newer-backup || [ -n "$given_preferred" ]; }

abort_salvage() {
  [ -n "$phase" ] || fail 3 "no salvage of $cluster has begun"
  [ "$bootstrap" = "$old_bootstrap" ] || fail 3 "the old cluster is gone, and can't be woken" "Its volumes are retained: $by_hand"
  [ "$phase" = saving ] || has_quorum || fail 3 "the old cluster can't be woken, because claims of it are released"
  write_record # this ends a run on another machine
  delete_pods
  if [ -n "$backups" ]; then set_restore_from "$former_restore_from"; fi
  wake_cluster
  change "the record $record can't be deleted" delete configmap "$record"
  phase=''
  echo "The nodes of $cluster start again with their volumes. These volumes keep the reclaim policy Retain."
  echo "The backups that were made stay in $(describe_target)."
}

# say_how_to_go_on EXIT-CODE
say_how_to_go_on() {
  [ -n "$record_version" ] || return 0
  case $1:$phase in
    [02]:*) ;;
    *:saving) printf '%s\n' "No claim is released yet. To go on: $(advised_salvage)" "To wake the old cluster: $(advised_salvage --abort)" ;;
    *:releasing | *:restoring) echo "The old volumes are retained. To go on: $(advised_salvage)" ;;
  esac >&2
}

advised_salvage() { advised kv salvage --cluster "$cluster" "$@"; }

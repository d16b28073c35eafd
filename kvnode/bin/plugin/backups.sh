# kubectl kv backup list: a pod of the backup image reads the target. It needs no cluster, operator or CRD.

backup_usage() {
  cat <<'USAGE'
Usage: kubectl kv backup list [--in=URL | --claim=NAME] [--secret=NAME] [--json] [OPTION...]
Show the backups, the oldest first. A short-lived pod in the namespace reads them.
Without --in and --claim: those in the cluster's spec.backup.target.
      --in=URL                 s3://bucket/prefix.
      --claim=NAME             A PersistentVolumeClaim, whose folder backups has them.
      --secret=NAME            A Secret with the variables for S3, and KV_BACKUP_KEY.
      --ca-config-map=NAME     A ConfigMap with the store's private CA as ca.crt.
      --service-account=NAME   In place of access keys: a ServiceAccount with an IAM role.
      --image=IMAGE            Default: that of the cluster's backups, or of this version.
      --pull-secret=NAME       A Secret for the image's registry.
      --run-as=ID              The user who has written to the claim, or "platform" to leave the
                                 choice to OpenShift. Default: that of the cluster, or 65532.
      --requests=LIST          The pod's resources, as in cpu=100m,memory=256Mi. Each replaces
      --limits=LIST              that of the cluster's backups, or else the default.
      --increments             Also show each increment.
      --since=TIME             Only the points from this time on, as 2026-12-29T14:03:00Z.
      --until=TIME             Only the points before this time.
      --before=TIME            Only the point that a restore to this time begins with.
      --latest                 Only the newest verified backup or increment.
      --json                   Print JSON.

Examples:
  kubectl kv backup list
  kubectl kv backup list --increments --since 2026-12-29T13:00:00Z --until 2026-12-29T14:00:00Z
  kubectl kv backup list --in s3://backups/demo --secret demo-backup
  kubectl kv backup list --claim demo-backups
USAGE
}

listing_seconds_max=600
listing_pod='' may_lack_pod=''

backup() {
  local flags=''
  if [ "$(operand 0)" = restore ]; then restore_prefix; return; fi
  if has -h --help; then backup_usage; return; fi
  refuse_all_but_list
  refuse_operands_after 1
  take_target --in
  begin
  if [ -z "$url$claim" ]; then require_target; fi
  if [ -n "$cluster" ]; then read_pod_settings; fi
  take_store_options
  take_pod_options
  take_list_options
  list_in_pod
}

refuse_all_but_list() {
  case $(operand 0) in
    list) ! has --key-file || fail 2 "a pod can't read --key-file" 'Put the key into a Secret as KV_BACKUP_KEY, and name that with --secret.' ;;
    create) fail 2 'a backup is made by a Job' 'Set spec.backup, and run: kubectl create job NAME --from=cronjob/CLUSTER-backup' ;;
    salvage) fail 2 "the plugin has no 'backup salvage'" \
      "If most volumes are lost, 'kubectl kv salvage' saves the others: docs/operate/kubernetes-quorum-loss.md" \
      'If only some shards are lost, follow docs/operate/lost-shards.md' ;;
    cat | verify | plan) fail 2 "the plugin has no 'backup $(operand 0)'" "Use 'kv backup $(operand 0)' on this machine: it needs no cluster." ;;
    *) fail 2 "the plugin has only 'backup list' and 'backup restore'" "'kubectl kv backup --help' says more." ;;
  esac
}

require_target() {
  local advice='Name the place of the backups: --in s3://bucket/prefix --secret NAME, or --claim NAME'
  find_cluster "$advice"
  read_target "$advice"
  [ -n "$url$claim" ] || fail 2 "$cluster has no spec.backup" "$advice"
}

take_list_options() {
  local option
  for option in --json --increments --latest; do
    if has $option; then flags+=", $option"; fi
  done
  for option in --since --until --before; do
    if take $option; then flags+=", $(quoted "$option=$value")"; fi
  done
  refuse_words_except list --json --increments --latest
}

list_in_pod() {
  local code found
  # The list needs no right to read claims. Without that right, a missing claim shows in the Events of the pod.
  if [ -n "$claim" ] && found=$("${kubectl[@]}" get persistentvolumeclaim "$claim" --ignore-not-found -o name 2>/dev/null) &&
    [ -z "$found" ]; then
    fail 3 "this namespace has no claim $claim" "'kubectl get pv' shows whether its volume is left: docs/operate/kubernetes-restore.md#backups-on-a-volume"
  fi
  create_listing_pod
  await_listing
  "${kubectl[@]}" logs "$listing_pod" -c backup || fail 3 "the list can't be read from the pod's log"
  "${kubectl[@]}" get pod "$listing_pod" -o "jsonpath={$container_state.terminated.message}" >&2
  [ "$code" -le 20 ] || fail 3 "the pod that lists backups ended with $code"
  return "$code"
}

# The name is set first: after Ctrl-C or a lost connection the pod may exist.
create_listing_pod() {
  listing_pod=kvorum-backup-list-$(od -An -N4 -tx1 /dev/urandom | tr -d ' \n')
  listing_manifest | "${kubectl[@]}" create -f - >/dev/null && return
  may_lack_pod=yes
  ! is_denied create pods || fail 3 'backup list needs the right to create pods' \
    "A viewer can read the last backup of a living cluster with: $(advised describe kv ${cluster:+"$cluster"})"
  fail 3 "the pod that lists backups can't be created" \
    'If a quota or a LimitRange refuses it, set --requests and --limits, as in --limits cpu=500m,memory=512Mi'
}

# Sets $code.
await_listing() {
  local fields phase reason message since=$SECONDS is_noted=''
  while true; do
    fields=$("${kubectl[@]}" get pod "$listing_pod" \
      -o "jsonpath={$container_state.terminated.exitCode}|{.status.phase}|{$container_state.waiting.reason}|{$container_state.waiting.message}") ||
      fail 3 "the pod $listing_pod can't be read"
    IFS='|' read -r code phase reason message <<<"$fields"
    [ -z "$code" ] || return 0
    case $reason in
      *Image*) fail 3 "the image can't be pulled: $message" '--image names another one, and --pull-secret a Secret for its registry.' ;;
      *Error) fail 3 "the pod that lists backups can't start: $message" ;;
    esac
    if [ "$phase" = Failed ] || [ $((SECONDS - since)) -ge $listing_seconds_max ]; then
      listing_events
      fail 3 'the pod that lists backups has not come to an end'
    fi
    if [ -z "$is_noted" ] && [ $((SECONDS - since)) -ge 30 ]; then
      is_noted=yes
      echo "Still waiting for the pod $listing_pod:" >&2
      listing_events
    fi
    sleep 1
  done
}

listing_events() { "${kubectl[@]}" get events --field-selector "involvedObject.name=$listing_pod" >&2; }

delete_listing_pod() {
  [ -n "$listing_pod" ] || return 0
  set -- "${kubectl[@]}" delete pod "$listing_pod" --ignore-not-found --wait=false --grace-period=1
  if [ -n "$may_lack_pod" ]; then "$@" >/dev/null 2>&1; else "$@" >/dev/null; fi
}

# A pod's log mixes both outputs, so errors go to its termination message.
listing_manifest() {
  cat <<END
apiVersion: v1
kind: Pod
metadata:
  name: $listing_pod
  labels: {app.kubernetes.io/name: kvorum-backup-list}
spec:
  activeDeadlineSeconds: $listing_seconds_max
$(pod_spec read 'exec kv "$@" 2>/dev/termination-log' "backup, list, --in, $(target_place)$flags")
END
}

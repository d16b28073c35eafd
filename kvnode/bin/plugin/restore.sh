# kubectl kv backup restore --prefix: creates a KVRestore, and waits for its end.

restore_usage() {
  cat <<'USAGE'
Usage: kubectl kv backup restore (ID | --before=TIME) --prefix=TEXT [OPTION...]
Copy the keys with a prefix from the cluster's spec.backup.target into a live keyspace, each with
its own TTL. It creates a KVRestore, which goes on after Ctrl-C. For other restores, apply one.
      --before=TIME     The last backup or increment before a time, as 2026-12-29T14:03:00Z.
      --keyspace=NAME   The keyspace in the backup. Default: default.
      --into=NAME       The keyspace that gets the keys. Default: the name in the backup.
      --overwrite       Also write the keys that exist. A leaderless keyspace needs it.
      --dry-run         Print the counts, and write nothing.
      --json            Print the status of the KVRestore.
USAGE
}

restore_prefix() {
  local spec id restore
  if has -h --help; then restore_usage; return; fi
  take --prefix || fail 2 'the plugin restores only a --prefix' 'For a whole keyspace, apply a KVRestore: docs/operate/kubernetes-restore.md'
  [[ $value != *[[:cntrl:]]* ]] || fail 2 '--prefix has a control character' 'Put it into a KVRestore.'
  refuse_as_without_into
  spec="prefix: $(quoted "$value")"
  take --keyspace || value=default
  spec+=", keyspace: $(quoted "$value")"
  if take --into; then spec+=", into: $(quoted "$value")"; fi
  if has --overwrite; then spec+=', overwrite: true'; fi
  if has --dry-run; then spec+=', dryRun: true'; fi
  id=$(operand 1)
  take --before
  case $id:${value:+time} in
    :time) spec+=", before: $(quoted "$value")" ;;
    [0-9]*:) spec+=", backup: $(quoted "$id")" ;;
    *) fail 2 'name either the id of a backup or a time by --before' "'kubectl kv backup list --latest' shows the newest id." ;;
  esac
  refuse_words_except restore "$id" --overwrite --dry-run --json
  begin
  find_cluster
  restore=$("${kubectl[@]}" create -o name -f - <<END
apiVersion: kvorum.dev/v1alpha1
kind: KVRestore
metadata: {generateName: prefix-}
spec: {cluster: $(quoted "$cluster"), $spec}
END
  ) || fail 3 "the KVRestore can't be created"
  await_restore "$restore"
}

# A Job that has failed may have written keys in any of its attempts, so its outcome is unknown.
await_restore() {
  local fields phase message told=''
  while true; do
    fields=$("${kubectl[@]}" get "$1" -o 'jsonpath={.status.phase}|{.status.conditions[?(@.type=="Complete")].message}') ||
      fail 4 "$1 can't be read, and may go on" "$(advised describe "$1")"
    phase=${fields%%|*} message=${fields#*|}
    case $phase in
      Completed) break ;;
      Failed | Refused) if has --dry-run; then fail 3 "$1: $message"; else fail 4 "$1: $message"; fi ;;
    esac
    [ "$fields" = "$told" ] || printf '%s: %s\n' "$1" "${message:-waiting for the operator}" >&2
    told=$fields
    sleep 1
  done
  if has --json; then "${kubectl[@]}" get "$1" -o 'jsonpath={.status}{"\n"}'; else printf '%s\n' "$message"; fi
}

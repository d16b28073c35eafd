# Reads and changes objects of Kubernetes. Each failure ends the command, so no step takes an error for an answer.

separator=$'\037' # no field has this character

# read_object KIND NAME VARIABLE=PATH...: sets the variables to these fields. They are empty if the object doesn't exist. A PATH that has
# braces is a whole template of jsonpath.
read_object() {
  local object_kind=$1 object_name=$2 object_field object_template='' object_variables=() object_text
  shift 2
  for object_field; do
    object_variables+=("${object_field%%=*}")
    object_field=${object_field#*=}
    [[ $object_field == *'{'* ]] || object_field="{$object_field}"
    object_template+=$object_field$separator
  done
  object_text=$("${kubectl[@]}" get "$object_kind" "$object_name" --ignore-not-found -o "jsonpath=$object_template" </dev/null) ||
    fail 3 "$object_kind $object_name can't be read"
  IFS=$separator read -r -d '' "${object_variables[@]}" _ < <(printf %s "$object_text")
  return 0
}

# list_objects KIND SELECTOR PATH...: sets $listing to a line for each object, with | between these fields.
list_objects() {
  local kind=$1 selector=$2 path row=''
  shift 2
  for path; do row+="${row:+|}{$path}"; done
  listing=$("${kubectl[@]}" get "$kind" "--selector=$selector" -o "jsonpath={range .items[*]}$row{\"\\n\"}{end}" </dev/null) ||
    fail 3 "the $kind can't be listed"
}

# change PROBLEM WORD...: runs kubectl, and fails with this problem if kubectl does.
change() { "${kubectl[@]}" "${@:2}" </dev/null >/dev/null || fail 3 "$1"; }

# create_object PROBLEM MANIFEST [ADVICE...]
create_object() { "${kubectl[@]}" create -f - <<<"$2" >/dev/null || fail 3 "$1" "${@:3}"; }

# A wait counts its looks, and pauses for two seconds between them.
looks_per_minute=30
pause() { sleep 2; }

# Prints a line of progress unless it is the same as the one before.
last_progress=''
progress() {
  [ "$1" = "$last_progress" ] || printf '%s\n' "$1"
  last_progress=$1
}

checksum() { printf '%s\n' "$@" | cksum | cut -d ' ' -f 1; }

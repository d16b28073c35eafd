# The verbs that name files. kv sees only copies in a folder of its own, never the files of the pod.

# The copy lies on the disk of the node's machine, and Kubernetes evicts pods when that is full.
import_mebibytes_max=256
value_mebibytes_max=8

put_with_files() {
  local at number=1
  if has --key64; then number=0; elif ! operand_index 0 >/dev/null; then run_kv; return; fi
  if at=$(operand_index $number); then
    case ${words[at]} in
      -) read_input $value_mebibytes_max 'A value may have up to 1 MiB.' ;;
      @*) read_file "${words[at]#@}" $value_mebibytes_max 'A value may have up to 1 MiB.'; words[at]=- ;;
    esac
  else
    read_input $value_mebibytes_max 'A value may have up to 1 MiB.'
  fi
  run_kv
}

atomic_with_files() {
  local at advice='An atomic batch has up to 1 MiB.'
  if at=$(operand_index 0) && [ "${words[at]}" != - ]; then
    read_file "${words[at]}" $value_mebibytes_max "$advice"
    words[at]=-
  else
    read_input $value_mebibytes_max "$advice"
  fi
  run_kv
}

# A file stays a file, so that kv names it in its messages and needs no second copy.
import_with_files() {
  local at rejects='' advice="Split it, or use 'kv import' with the cluster's address."
  if take --rejects; then rejects=$value; prepend_option --rejects=.rejects; fi
  at=$(operand_index 0) || fail 2 'import needs a file, or - for standard input'
  if [ "${words[at]}" = - ]; then
    read_input $import_mebibytes_max "$advice"
  else
    [ ! "$rejects" -ef "${words[at]}" ] || fail 2 '--rejects names the file that is imported' 'Name another one.'
    read_file "${words[at]}" $import_mebibytes_max "$advice"
    input_name=${words[at]##*/}
    case $input_name in [A-Za-z0-9]*) ;; *) input_name=input ;; esac
    words[at]=$input_name
  fi
  if [ -n "$rejects" ] && ! has --dry-run; then import_with_rejects "$rejects"; else run_kv; fi
}

import_with_rejects() {
  local code line
  (umask 077; : >>"$1") 2>/dev/null || fail 2 "cannot write $1"
  run_kv >"$work/result"
  code=$?
  {
    while IFS= read -r line && [ "$line" != '--- rejects' ]; do
      case $line in *' .rejects') line=${line%.rejects}$1 ;; esac
      printf '%s\n' "$line"
    done
    cat >>"$1" || fail 5 "cannot write $1"
  } <"$work/result"
  if [ -f "$1" ]; then
    sync_path "$1" || fail 5 "cannot sync $1"
    sync_path "$(dirname -- "$(resolved "$1")")" || fail 5 "cannot sync the folder of $1"
  fi
  return $code
}

export_with_files() {
  if ! take --output -o || [ "$value" = - ]; then run_kv; return; fi
  local file=$value
  if ! has --format; then
    case $file in
      *.[cC][sS][vV]) prepend_option --format=csv ;;
      *.[tT][sS][vV]) prepend_option --format=tsv ;;
    esac
  fi
  write_file "$file" run_kv
}

# In two runs of kv, so that the writes of undecided transactions are on this machine before their locks are dropped.
give_up_lost_shards() {
  local file
  file=undecided-$(operand 1)-$(date -u +%Y%m%dT%H%M%SZ).ndjson
  if take --save-to; then file=$value; fi
  [ ! -f "$file" ] || fail 3 "nothing was changed: $file exists" '--save-to names another file.'
  add_word option --save-to=-
  add_word option --step=SAVE
  if [ "$file" = - ]; then run_kv || exit; else write_file "$file" run_kv; fi
  take --step
  add_word option --step=FINISH
  has --yes || add_word option --yes
  asks=
  run_kv
}

# write_file FILE COMMAND: the file gets its name when the command has succeeded.
write_file() {
  local file
  [ ! -d "$1" ] || fail 2 "$1 is a folder"
  if [ -e "$1" ] && [ ! -f "$1" ]; then "$2" >"$1" || exit; return; fi # a pipe or a device
  [ ! -e "$1" ] || has --force || fail 2 "$1 exists" '--force replaces it.'
  file=$(resolved "$1")
  leftover=$(mktemp -- "$(dirname -- "$file")/.kubectl-kv.XXXXXX" 2>/dev/null) || fail 5 "cannot write $1"
  if [ -e "$file" ]; then cp -p -- "$file" "$leftover" || fail 5 "cannot keep the rights of $1"; fi
  "$2" >"$leftover" || exit
  sync_path "$leftover" || fail 5 "cannot sync $1"
  mv -f -- "$leftover" "$file" || fail 5 "cannot write $1"
  sync_path "$(dirname -- "$file")" || fail 5 "cannot sync the folder of $1"
  echo "$1 is written" >&2
}

# sync_path FILE_OR_FOLDER: succeeds also where the file system or the user's rights allow no sync.
sync_path() {
  local error
  error=$(LC_ALL=C sync -- "$1" 2>&1) && return
  case $error in
    *'Invalid argument' | *'ot supported' | *'not implemented' | *'Permission denied') ;;
    *) echo "$error" >&2; return 1 ;;
  esac
}

# read_file FILE MEBIBYTES_MAX ADVICE
read_file() {
  if [ ! -r "$1" ] || [ -d "$1" ]; then fail 2 "cannot read the file '$1' on this machine"; fi
  read_input "$2" "$3" <"$1" || exit 2
}

# read_input MEBIBYTES_MAX ADVICE: to its end, since the pod is told the size first.
read_input() {
  local bytes_max=$(($1 * 1024 * 1024))
  input=$work/input
  head -c $((bytes_max + 1)) >"$input" || fail 2 'cannot read the input'
  [ $(($(wc -c <"$input"))) -le $bytes_max ] || fail 2 "the input has more than $1 MiB" "$2"
}

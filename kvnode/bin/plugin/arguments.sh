# Separates the plugin's own options from the verb and the words for kv.

kubectl=(kubectl) # with the user's options for namespace, identity and connection
cluster='' pod='' verb=''

# The words for kv, and the role of each: "option", "operand", "end" for --, or for an option's value the option's name.
words=() roles=()

# Every other long option of kv takes a value, which may look like an option of the plugin.
switches=' --abort --all --count --dry-run --explain --fence-only --filled --force --forget-options --from-survivors --help --if-absent
  --ignore-newer-backup --incomplete --increments --json --keys-only --latest --lost --no-open --no-quoting --no-wait --none --overwrite
  --plain --quoting --read-only --replace --restart-ttls --reverse --snapshot --stream --watch --writable --yes '

# kubectl's options for identity and connection, but for --cluster. kv has only one of these names, --as, and the plugin calls that --into.
kubectl_options=' --as --as-group --as-uid --as-user-extra --cache-dir --certificate-authority --client-certificate --client-key --context
  --kubeconfig --kuberc --namespace --password --request-timeout --server --tls-server-name --token --user --username -n -s '
kubectl_switches=' --disable-compression --insecure-skip-tls-verify --match-server-version '

parse_arguments() {
  while [ $# -gt 0 ]; do
    if is_among "${1%%=*}" "$kubectl_options --cluster --pod "; then
      if [[ $1 == *=* ]]; then own_option "${1%%=*}" "${1#*=}"; else own_option "$1" "${2:-}"; shift; fi
      shift
      continue
    fi
    if is_among "${1%%=*}" "$kubectl_switches"; then kubectl+=("$1"); shift; continue; fi
    case $1 in
      --) add_word end --; shift; break ;;
      -n?* | -shttp*) own_option "${1:0:2}" "${1:2}" ;;
      -A | --all-namespaces | --all-namespaces=*)
        fail 2 "the plugin works on one cluster, so it has no $1" "'kubectl get kv -A' shows all clusters. Choose one with -n and --cluster."
        ;;
      -V | --version) if [ -z "$verb" ]; then verb=--version; else add_word option "$1"; fi ;;
      -h | --*=* | -o?*) add_word option "$1" ;;
      -o | --*)
        add_word option "$1"
        if ! is_among "$1" "$switches" && [ $# -gt 1 ]; then add_word "$1" "$2"; shift; fi
        ;;
      *) if [ -z "$verb" ]; then verb=$1; else add_word operand "$1"; fi ;;
    esac
    shift
  done
  while [ $# -gt 0 ]; do add_word operand "$1"; shift; done
}

# is_among WORD LIST: the list begins and ends with a blank.
is_among() { [[ $1 == -* && $1 != *[[:space:]]* && $2 == *" $1"[[:space:]]* ]]; }

add_word() {
  roles[${#roles[@]}]=$1
  words[${#words[@]}]=$2
}

# An unset variable must not lead to another cluster.
own_option() {
  [ -n "$2" ] || fail 2 "$1 needs a value"
  if [[ $1 == --token && $2 == kvt_* ]]; then
    fail 2 "--token is for Kubernetes, and this is a token of Kvorum" "The plugin needs none. With kv itself, set KVORUM_TOKEN."
  fi
  case $1 in
    --cluster) check_name "$1" "$2"; cluster=$2 ;;
    --pod) check_name "$1" "$2"; pod=$2 ;;
    --kuberc) export KUBERC=$2 ;; # kubectl refuses the option once the plugin has switched the file off
    -n) kubectl+=("--namespace=$2") ;;
    -s) kubectl+=("--server=$2") ;;
    *) kubectl+=("$1=$2") ;;
  esac
}

# advised WORD...: prints a command of kubectl for the user, with their options, but without credentials.
advised() {
  local option line="kubectl $*"
  for option in "${kubectl[@]}"; do
    case $option in
      kubectl) ;;
      --token=* | --password=*) line+=" ${option%%=*}=..." ;;
      *) line+=" $(printf %q "$option")" ;;
    esac
  done
  printf '%s\n' "$line"
}

check_name() {
  case $2 in '' | [.-]* | *[!a-z0-9.-]*) fail 2 "$1 can't be '$2'" 'A name has lower-case letters, digits, dashes and dots.' ;; esac
}

# has OPTION...: whether one of them is given.
has() {
  local i name
  for ((i = 0; i < ${#words[@]}; i++)); do
    for name in "$@"; do
      if [ "${roles[i]}" = option ]; then
        case ${words[i]} in "$name" | "$name"=*) return 0 ;; -o?*) [ "$name" != -o ] || return 0 ;; esac
      fi
    done
  done
  return 1
}

# take OPTION...: removes the option of these names from the words, and sets $value. Fails if it isn't given.
take() {
  take_each "$@"
  value=${values[0]:-}
  [ ${#values[@]} -le 1 ] || fail 2 "$1 is given more than once"
  [ ${#values[@]} = 1 ]
}

# take_each OPTION...: the same for an option that may be repeated. It sets the array $values.
take_each() {
  local i name all=(${words[@]+"${words[@]}"}) all_roles=(${roles[@]+"${roles[@]}"})
  words=() roles=() values=()
  for ((i = 0; i < ${#all[@]}; i++)); do
    for name in "$@"; do
      case ${all_roles[i]}:${all[i]} in
        "$name":*) values[${#values[@]}-1]=${all[i]} ;;
        option:"$name") values+=('') ;;
        option:"$name"=*) values+=("${all[i]#*=}") ;;
        option:-o?*) [ "$name" = -o ] || continue; values+=("${all[i]#-o}") ;;
        *) continue ;;
      esac
      continue 2
    done
    add_word "${all_roles[i]}" "${all[i]}"
  done
  for ((i = 0; i < ${#values[@]}; i++)); do [ -n "${values[i]}" ] || fail 2 "$1 needs a value"; done
}

# Somebody who means the --as of kv would get the keys written into the keyspace that they came from.
refuse_as_without_into() {
  if [[ " ${kubectl[*]}" == *' --as='* ]] && ! has --into; then
    fail 2 "--as is kubectl's option for a user" 'Name the keyspace that gets the keys with --into.'
  fi
}

pass_into_as_kv_calls_it() {
  local i
  refuse_as_without_into
  for ((i = 0; i < ${#words[@]}; i++)); do
    case ${roles[i]}:${words[i]} in option:--into | option:--into=*) words[i]=--as${words[i]#--into} ;; esac
  done
}

# Puts an option before all words, and so before --.
prepend_option() {
  words=("$1" ${words[@]+"${words[@]}"})
  roles=(option ${roles[@]+"${roles[@]}"})
}

# Prints the index in $words of the operand with this number, which counts from 0. Fails if there is none.
operand_index() {
  local i left=$1
  for ((i = 0; i < ${#words[@]}; i++)); do
    if [ "${roles[i]}" = operand ] && [ $((left--)) = 0 ]; then echo $i; return; fi
  done
  return 1
}

operand() {
  local at
  at=$(operand_index "$1") && printf '%s\n' "${words[at]}"
}

# refuse_operands_after COUNT: kubectl takes the name of a resource there, so the word is most likely that of a cluster.
refuse_operands_after() {
  local word
  word=$(operand "$1") || return 0
  case $word in -*) return 0 ;; esac
  fail 2 "$verb takes no '$word'" "If that is a KVCluster, name it with --cluster $word" "'kubectl kv $verb --help' lists the options."
}

# refuse_words_except WORD...: for the verbs that the plugin carries out itself, after they have taken their options.
refuse_words_except() {
  local word
  for word in ${words[@]+"${words[@]}"}; do
    [[ " $* " == *" $word "* ]] || fail 2 "$verb takes no '$word'" "'kubectl kv $verb --help' lists its options."
  done
}

# They would be addresses as the pod sees them, and would be shown the node's certificate.
refuse_addresses() {
  if has --endpoints --admin; then
    fail 2 '--endpoints and --admin are not for the plugin' 'Choose with --context, -n, --cluster and --pod, or use kv itself.'
  fi
}

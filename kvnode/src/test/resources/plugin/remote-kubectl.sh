# shellcheck shell=bash
# SalvageRun names this file in BASH_ENV. Each call of kubectl goes to the test at $PORT, and no wait takes time.
# The user has the kuberc that Kubernetes recommends, with which a deletion asks first.

kubectl() {
  local input='' code text
  if [ "$1" = delete ] && [ "${KUBERC:-}" != off ]; then echo 'deletion is cancelled'; return; fi
  if [[ " $* " == *' -f - '* ]]; then IFS= read -r -d '' input; fi
  {
    printf '%s\0' $# "$@" "$input" >&3
    IFS= read -r -d '' -u 3 code
    IFS= read -r -d '' -u 3 text
  } 3<>"/dev/tcp/127.0.0.1/$PORT"
  if [ "$code" = 0 ] || [ "$1:$text" = auth:never ]; then printf %s "$text"; else echo "$text" >&2; fi
  return "$code"
}

sleep() { :; }

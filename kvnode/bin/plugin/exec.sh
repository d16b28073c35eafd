# Runs kv in $pod by kubectl exec. in-pod.sh is the other end, and describes what passes between them.

input=''       # a file in $work that kv gets
input_name=''  # its name in the pod; without one it is kv's standard input
asks=''        # kv may ask a question
admin_hosts='' # the nodes that kv asks, in place of its own
exec_pid='' feeder_pid='' answer_pid='' errors_pid='' output_pid=''

run_kv() {
  start_kv
  await_kv
}

start_kv() {
  local bytes=0 screen='' terminal=''
  if [ -n "$input" ]; then bytes=$(($(wc -c <"$input"))); fi
  if [ -t 1 ]; then screen=yes; fi
  if [ -t 0 ]; then terminal=yes; fi
  rm -f -- "$work/in" "$work/out" "$work/errors" "$work/clock" # of an earlier run
  mkfifo "$work/in" "$work/out" "$work/errors" "$work/clock" || exit 3
  feed >"$work/in" &
  feeder_pid=$!
  if [ -n "$asks" ]; then
    { IFS= read -r answer; printf '=%s\n' "$answer"; } <&0 >"$work/in" &
    answer_pid=$!
  fi
  cat -u <"$work/out" & # kubectl itself doesn't fail on a full disk
  output_pid=$!
  relay_errors <"$work/errors" >&2 &
  errors_pid=$!
  "${kubectl[@]}" exec -i "$pod" -c kvnode -- bash -c "$(sed '/^ *#/d' "$parts/in-pod.sh")" kubectl-kv \
    "$bytes" "$input_name" "$asks" "$terminal" "$screen" "$admin_hosts" "$verb" ${words[@]+"${words[@]}"} \
    <"$work/in" >"$work/out" 2>"$work/errors" &
  exec_pid=$!
}

# Sends the input, and then heartbeats. It also cleans up if the plugin gets SIGKILL.
feed() {
  trap '' PIPE
  if [ -n "$input" ]; then cat "$input" 2>/dev/null || return; fi
  while kill -0 $$ 2>/dev/null && echo 2>/dev/null; do read -r -t 2 <>"$work/clock"; done # sleep would be one more process to end
  if ! kill -0 $$ 2>/dev/null; then
    stop_forward
    rm -rf -- "$work" ${leftover:+"$leftover"}
  fi
}

# Copies all but kubectl's line about the exit code. It goes by characters, because a question ends in no newline.
relay_errors() {
  local LC_ALL=C noise='command terminated with exit code ' line='' held='' character
  while IFS= read -r -d '' -n 1 character; do
    line+=$character held+=$character
    while [[ $noise != "$held"* && $held != "$noise"* ]]; do
      printf '%s' "${held:0:1}"
      held=${held:1}
    done
    if [ "$character" = $'\n' ]; then
      case $line in
        [Ee]rror*'cannot '*' resource "pods'*) : >"$work/forbidden" ;;
        'Error from server ('[FNB]* | 'Error from server: error dialing'* | 'error: '*'nable to upgrade connection'*) : >"$work/refused" ;;
      esac
      line='' held=''
    fi
  done
}

# Returns the exit code of kv. That of a failed kubectl, 1, would mean "no such key".
await_kv() {
  local code is_written=yes
  wait "$exec_pid"
  code=$?
  exec_pid=
  wait "$output_pid" || is_written=
  wait "$errors_pid"
  output_pid='' errors_pid=''
  stop_kv
  if [ $code -ge 100 ] && [ $code -le 120 ]; then
    [ $code != 100 ] || [ -n "$is_written" ] || return 5
    return $((code - 100))
  fi
  [ ! -e "$work/forbidden" ] || fail_without_exec
  [ ! -e "$work/refused" ] || fail 3 "kv was not started in $pod" '--pod chooses another pod.'
  case $verb in
    get | scan | watch | export | status | console | --version)
      [ -n "$is_written" ] || return 5
      fail 3 "kv in $pod was killed, or the connection to it failed"
      ;;
    *) fail 4 "kv in $pod was killed, or the connection to it failed" 'What it was to change may have been changed, or a part of it.' ;;
  esac
}

fail_without_exec() {
  local advice='Ask an administrator for a user of the cluster, and run kv itself with its token: docs/operate/users.md'
  if [ "$verb" = status ]; then advice="A viewer can read the cluster's status with: $(advised describe kv "$cluster")"; fi
  fail 3 "$verb needs the rights to get pods and to create pods/exec" "$advice"
}

# The end of its input stops kv. kubectl gets some seconds to see that happen.
stop_kv() {
  local tenths
  end_processes ${feeder_pid:+"$feeder_pid"} ${answer_pid:+"$answer_pid"}
  for ((tenths = 0; tenths < 50; tenths++)); do
    if [ -z "$exec_pid" ] || ! kill -0 "$exec_pid" 2>/dev/null; then break; fi
    sleep 0.1
  done
  # shellcheck disable=SC2086 # those that are empty are left out
  end_processes $exec_pid $output_pid $errors_pid
  exec_pid='' feeder_pid='' answer_pid='' errors_pid='' output_pid=''
}

# kubectl may be a script that runs the real one as its child, as that of microk8s does.
end_processes() {
  # shellcheck disable=SC2046 # a word for each process
  if [ $# -gt 0 ]; then { kill -KILL $(with_descendants "$@"); wait "$@"; } 2>/dev/null; fi
}

with_descendants() {
  local pid
  for pid; do
    # shellcheck disable=SC2046
    with_descendants $(pgrep -P "$pid")
    echo "$pid"
  done
}

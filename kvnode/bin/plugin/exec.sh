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
  rm -f -- "$work/in" "$work/out" "$work/errors" "$work/clock" "$work/reached" "$work/started" # of an earlier run
  mkfifo "$work/in" "$work/out" "$work/errors" "$work/clock" || exit 3
  feed >"$work/in" &
  feeder_pid=$!
  if [ -n "$asks" ]; then
    relay_answer <&0 >"$work/in" &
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

# Lets kv start when the pod is reached. Then it sends the input and heartbeats. It also cleans up if the plugin gets SIGKILL.
feed() {
  trap '' PIPE
  exec 3<>"$work/clock" # relay_errors can end a wait on it, and sleep would be one more process to end
  while kill -0 $$ 2>/dev/null && [ ! -e "$work/reached" ]; do read -r -t 2 -u 3; done
  if [ -e "$work/reached" ]; then
    echo 2>/dev/null || return
    if [ -n "$input" ]; then cat "$input" 2>/dev/null || return; fi
    : >"$work/started"
  fi
  while kill -0 $$ 2>/dev/null && echo 2>/dev/null; do read -r -t 2 -u 3; done
  if ! kill -0 $$ 2>/dev/null; then
    stop_forward
    rm -rf -- "$work" ${leftover:+"$leftover"}
  fi
}

relay_answer() {
  local answer
  IFS= read -r answer
  while kill -0 $$ 2>/dev/null && [ ! -e "$work/started" ]; do sleep 0.1; done
  printf '=%s\n' "$answer"
}

# Copies all but the pod's first byte and kubectl's line about the exit code. It goes by characters, because a question ends in no newline.
relay_errors() {
  local LC_ALL=C noise='command terminated with exit code ' held='' character
  while IFS= read -r -d '' -n 1 character; do
    if [ "$character" = $'\036' ] && [ ! -e "$work/reached" ]; then
      : >"$work/reached"
      echo 1<>"$work/clock"
      continue
    fi
    held+=$character
    while [[ $noise != "$held"* && $held != "$noise"* ]]; do
      printf '%s' "${held:0:1}"
      held=${held:1}
    done
    if [ "$character" = $'\n' ]; then held=''; fi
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
  [ -e "$work/reached" ] || fail_before_start
  case $verb in
    get | scan | watch | export | status | console | --version)
      [ -n "$is_written" ] || return 5
      fail 3 "kv in $pod was killed, or the connection to it failed"
      ;;
    *) fail 4 "kv in $pod was killed, or the connection to it failed" 'What it was to change may have been changed, or a part of it.' ;;
  esac
}

fail_before_start() {
  local advice='Ask an administrator for a user of the cluster, and run kv itself with its token: docs/operate/users.md'
  is_denied create pods --subresource=exec || is_denied get pods || fail 3 "kv was not started in $pod" '--pod chooses another pod.'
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

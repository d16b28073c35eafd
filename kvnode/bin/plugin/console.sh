# kubectl kv console: 'kv console' runs in the pod with the node's credentials, and a port of this machine leads to it.

console_usage() {
  cat <<'USAGE'
Usage: kubectl kv console [--no-open] [--port=PORT] [--timeout=TIME]
Open the cluster's console in a browser, until Ctrl-C.
Whoever has the printed address is an administrator of the cluster.
      --no-open        Only print the address.
      --port=PORT      Port on 127.0.0.1 for the browser. Default: any free one.
      --timeout=TIME   How long to wait for a node. Default: 10s.
USAGE
}

console() {
  local port='' opens=yes address pod_port
  if has -h --help; then console_usage; return; fi
  refuse_addresses
  refuse_operands_after 0
  if take --port; then port=$value; fi
  case $port in 0) port= ;; *[!0-9]* | ??????*) fail 2 "--port can't be $port" 'A port is a number from 1 to 65535.' ;; esac
  if has --no-open; then opens=; else prepend_option --no-open; fi
  begin
  find_pod
  start_kv >"$work/address"
  until IFS= read -r address <"$work/address"; do
    kill -0 "$exec_pid" 2>/dev/null || { await_kv; return; }
    sleep 0.1
  done
  address=${address#http://127.0.0.1:}
  pod_port=${address%%/*}
  start_forward
  address=http://127.0.0.1:$port/${address#*/}
  echo "$address"
  if [ -n "$opens" ] && [ -t 1 ]; then open_browser "$address"; fi
  while kill -0 "$exec_pid" 2>/dev/null; do
    kill -0 "$(<"$work/forward.pid")" 2>/dev/null || start_forward # it may end when a browser drops a connection
    sleep 1
  done
  await_kv
}

# Forwards $port to $pod_port. Without a port it tries random ones, because kubectl tells its own choice only in a sentence.
start_forward() {
  local candidate
  for candidate in ${port:-$((20000 + RANDOM % 10000)) $((20000 + RANDOM % 10000)) $((20000 + RANDOM % 10000))}; do
    if forward "$candidate"; then port=$candidate; return; fi
  done
  cat "$work/forward.errors" >&2
  fail 3 "no port can be forwarded to $pod" 'That needs a running pod, the right to create pods/portforward, and a free --port.'
}

# forward PORT: kubectl prints its first line when it listens.
forward() {
  : >"$work/forward"
  "${kubectl[@]}" port-forward --address=127.0.0.1 "pod/$pod" "$1:$pod_port" </dev/null >>"$work/forward" 2>"$work/forward.errors" &
  echo $! >"$work/forward.pid"
  until [ -s "$work/forward" ]; do
    kill -0 $! 2>/dev/null || return 1
    sleep 0.1
  done
}

stop_forward() {
  if [ -s "$work/forward.pid" ]; then end_processes "$(<"$work/forward.pid")"; fi
}

# The browser gets a private file that leads to the address: ps shows arguments to all users.
open_browser() {
  local opener=xdg-open page=$work/console.html
  if [ "$(uname)" = Darwin ]; then opener=open; elif [ -z "${DISPLAY:-}${WAYLAND_DISPLAY:-}" ]; then return; fi
  if [ -d "${HOME:-}/snap" ]; then # a browser from a snap reads only the home folder
    leftover=$(mktemp -d "$HOME/kv-console-XXXXXX") || return
    page=$leftover/console.html
  fi
  echo "<meta http-equiv=\"refresh\" content=\"0;url=$1\">" >"$page"
  (
    leave_snap
    trap '' INT HUP # Ctrl-C must not end the browser
    "$opener" "$page" </dev/null >/dev/null 2>&1 &
  )
}

# The kubectl of microk8s runs a plugin with the programs and libraries of its snap, and a browser of the host may not start with those.
leave_snap() {
  if [ -z "${SNAP:-}" ] || [ -z "${REAL_PATH:-}" ]; then return; fi
  export PATH=$REAL_PATH XDG_RUNTIME_DIR=/run/user/$UID
  if [ -n "${REAL_LD_LIBRARY_PATH:-}" ]; then export LD_LIBRARY_PATH=$REAL_LD_LIBRARY_PATH; else unset LD_LIBRARY_PATH; fi
}

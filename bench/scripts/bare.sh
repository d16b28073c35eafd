# Bare servers of the nodes' HTTP library, which store nothing: sourced after cluster.sh, never run.

bare_pids=()

# Options of node 1's JVM, but for the start-up cache: that is for the classes of a node.
jvm_options() {
  local word
  while read -r -d '' word; do
    case $word in
      -cp) return ;;
      */bin/java | -XX:AOT*) ;;
      *) printf '%s\0' "$word" ;;
    esac
  done <"/proc/$(pid_of 1)/cmdline"
}

# start_bare VALUE_BYTES PORT...
start_bare() {
  local jdk options each libraries="$kvnode/target/lib/*"
  jdk=$(dirname "$(readlink "/proc/$(pid_of 1)/exe")")
  mapfile -d '' options < <(jvm_options)
  run "$jdk/javac" -d "$dir/classes" -cp "$libraries" "$here/BareServer.java"
  for each in "${@:2}"; do
    "$jdk/java" "${options[@]}" -cp "$dir/classes:$libraries" BareServer "$each" "$1" >"$dir/bare$each.log" 2>&1 &
    bare_pids+=($!)
  done
  for each in "${@:2}"; do await 60 curl -sf -o /dev/null "http://127.0.0.1:$each/"; done
}

stop_bare() { [ ${#bare_pids[@]} = 0 ] || kill "${bare_pids[@]}" 2>/dev/null || true; }

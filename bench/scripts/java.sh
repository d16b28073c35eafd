# The loads in ../java, which use the Java client: sourced after cluster.sh, never run.

java_load=("${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:+UseSerialGC -cp "$here/../java/target/bench.jar:$here/../java/target/lib/*")

build_java_loads() {
  need mvn maven
  mvn -B -q -f "$here/../../pom.xml" -pl bench/java -am -Dmaven.test.skip package >&2 || fail 'the Java loads could not be built'
}

# java_round PIDS OPTION...: prints the figures of a round of CallLoad. One JVM runs all rounds, until stop_java.
java_round() {
  local figures
  if [ -z "${call_load_PID:-}" ]; then
    coproc call_load { exec "${java_load[@]}" dev.kvorum.bench.CallLoad 2>"$dir/java.log"; }
  fi
  echo "-pids ${1//$'\n'/,} ${*:2}" >&"${call_load[1]}"
  read -r -t "$limit_seconds" -u "${call_load[0]}" figures && echo "$figures" && [[ $figures == *'"errors":0}' ]] || { cat "$dir/java.log" >&2; false; }
}

stop_java() { [ -z "${call_load_PID:-}" ] || kill "$call_load_PID" 2>/dev/null || true; }

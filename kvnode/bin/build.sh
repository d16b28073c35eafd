# Builds a checkout before kv runs. kv sources this file; an installation lacks it.

stamp=$home/target/.kv-built

# A few stat calls: anything that goes into the jars and is newer than the last build.
is_stale() {
  local built=$jar root=${home%/*}
  [ -f "$jar" ] && [ -d "$program/lib" ] || return 0
  if [ "$stamp" -nt "$built" ]; then built=$stamp; fi
  [ -n "$(find {"$home","$home"/*,"$root/clients/java"}/{src/main,pom.xml} "$root/pom.xml" -newer "$built" -print -quit 2>/dev/null)" ]
}

# Without the right to change the sources one has changed nothing, and runs what others have built.
build_if_stale() {
  is_stale || return 0
  if mkdir -p "$program" 2>/dev/null && [ -w "$program" ]; then build
  elif [ ! -r "$jar" ]; then
    fail "$home was not built yet, and you may not write to it" "Build it as its owner, or in a copy of yours."
  elif [ -w "$home/src" ]; then
    fail "sources have changed, and you may not write to $program" "Somebody else has built it, perhaps root: make it yours, or delete it."
  fi
}

build() {
  local log=$program/.kv-build.log started=$SECONDS
  command -v mvn >/dev/null || fail 'Maven is needed to build on first use, and there is no mvn on the PATH' \
    'Install Maven 3.10 or later (https://maven.apache.org/install.html) and try again.'
  # Two at once would write the same jar; the second finds the first one's work done.
  if command -v flock >/dev/null; then
    exec 9>"$program/.kv-lock"
    flock 9
    is_stale || { exec 9>&-; return 0; }
  fi
  if [ -f "$jar" ]; then printf 'kv: sources have changed, building ...' >&2
  else printf 'kv: building on first use; Maven fetches what it needs, which can take some minutes ...' >&2; fi
  touch "$stamp.begun" # a file that is edited while Maven runs is newer than this
  if ! compile >"$log" 2>&1 9>&-; then
    printf ' failed\n' >&2
    grep -m 20 'ERROR' "$log" >&2 || tail -n 20 "$log" >&2
    fail 'the build failed' "All of it is in $log"
  fi
  mv "$stamp.begun" "$stamp"
  printf ' done in %s s\n' "$((SECONDS - started))" >&2
  if command -v flock >/dev/null; then exec 9>&-; fi
}

compile() (
  export_jdk # then Maven compiles all modules in its own JVM
  cd "$home/.." && mvn -q -B -ntp -pl kvnode -am -Dmaven.test.skip=true -Dassembly.skipAssembly=true package
)

# The JVM's start-up cache: what a start loads, links and finds hot. Sourced by kv.

# Sets cache to the file for this program and this Java runtime, or to nothing where there is none. Each runtime has its own: a JVM
# takes no other's. The arguments are those of kv.
find_cache() {
  local name folder tried
  name=$(printf '%s\n' "$java" "$jar" | cksum)
  name=kvnode-${name%% *}
  cache=
  for folder in ${cache_folders[@]+"${cache_folders[@]}"}; do
    cache=$folder/$name.aot
    tried=$folder/$name.tried
    is_due || break
    if may_take_time "$@" && can_write "$folder" && make_cache; then break; fi
    cache=
  done
  if [ ! -f "$cache" ]; then cache=; fi
  # A start loads all that its cache has, so the commands on keys have one without a node's classes.
  case ${1:-} in
    get | put | add | delete | atomic | scan | watch | lock) if [ -f "${cache%.aot}.client" ]; then cache=${cache%.aot}.client; fi ;;
  esac
}

# A build's own folder, as 'mvn clean' removes it; the user's, where that is another's, and for an installation, which is only
# read. A service may have no home, and then no cache.
cache_folders=()
if [ "$program" != "$home" ]; then cache_folders+=("$program"); fi
case ${XDG_CACHE_HOME:-} in
  /*) cache_folders+=("$XDG_CACHE_HOME/kvorum") ;;
  *) if [ -d "${HOME:-}" ]; then cache_folders+=("$HOME/.cache/kvorum"); fi ;;
esac

can_write() { (umask 077 && mkdir -p "$1") 2>/dev/null && [ -w "$1" ]; }

# It takes half a minute, so only a command that starts nodes does it, and a client never waits. In an installation 'kv serve' doesn't
# either: a node that is needed may start where nothing outlives it, and would make one each time.
may_take_time() {
  case ${1:-} in
    local) ;;
    serve) [ "$program" != "$home" ] || return 1 ;;
    *) return 1 ;;
  esac
  case " $* " in *' -h '* | *' --help '* | *' stop '* | *' status '* | *' kill '* | *' pause '* | *' resume '*) return 1 ;; esac
}

# Made again for each build, other options, and a runtime that was replaced in its place; tried once for each, as it is only for
# speed. It is ctime that counts: a file from an archive or a package keeps its old mtime.
is_due() {
  [ ! -f "$tried" ] || [ -n "$(find "$jar" "$program"/lib/kvorum-*.jar "$jvm_options" "$java/lib/modules" -cnewer "$tried" 2>/dev/null)" ]
}

# Lets the JVM look on while a node starts and works, and keep what it learned for later starts.
# shellcheck disable=SC2030 # only this subshell needs scratch
make_cache() {
  (
    if command -v flock >/dev/null; then
      flock 9
      is_due || exit 0
    fi
    printf 'kv: preparing quick starts ...' >&2
    drop_orphans
    scratch=$(mktemp -d "$folder/training.XXXXXX") || exit 1
    trap 'rm -rf "$scratch"' EXIT
    trap 'exit 130' INT
    printf '%s\n' "$java/bin/java" "$jar" >"$scratch/tried" # a build that comes meanwhile is newer than this
    : >"$folder/$name.log"
    train ClientTraining "$folder/$name.client" &
    if train StartupTraining "$cache" && wait $!; then
      printf ' done\n' >&2
    else
      wait
      printf ' failed, so starts stay slow; see %s\n' "$folder/$name.log" >&2
    fi
    mv "$scratch/tried" "$tried"
  ) 9>"$folder/.kv-lock"
}

# train CLASS CACHE: a cache of another build doesn't stay if this fails.
# shellcheck disable=SC2031 # it runs in the subshell that sets scratch
train() {
  "$java/bin/java" -XX:AOTCacheOutput="$scratch/$1.aot" "@$jvm_options" "-Djava.library.path=$program/lib" -Xmx256m -cp "$jar" \
    "dev.kvorum.kvnode.$1" "$scratch" </dev/null >>"$folder/$name.log" 2>&1 9>&- && mv "$scratch/$1.aot" "$2" 2>/dev/null && return
  rm -f "$2"
  return 1
}

# Caches of runtimes and installations that are gone.
# shellcheck disable=SC2094 # a file that is open may be deleted
drop_orphans() {
  local each file
  for each in "$folder"/kvnode-*.tried; do
    [ -f "$each" ] || continue
    while IFS= read -r file; do
      if [ ! -e "$file" ]; then rm -f "${each%.tried}".{aot,client,log} "$each"; fi
    done <"$each"
  done
}

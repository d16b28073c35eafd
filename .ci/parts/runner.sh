# Runs the parts of .ci/run and .ci/full. A script that sources this file defines the functions "parts" and "usage", and a function
# part_NAME for each part that does more than run Java tests. A part such as e2e-scale may also share the function part_e2e.
# The script may name one part in $beside_others, which then takes the processor time that the later parts leave.

root=$PWD
script=.ci/${0##*/}
. .ci/parts/tools.sh
. .ci/parts/java-tests.sh

fail() { echo "$script: $*" >&2; exit 1; }

wrong_usage() { echo "$script: $*; see $script --help" >&2; exit 2; }

describe_runner() {
  cat <<'TEXT'
  --list         prints the names of the parts, and runs nothing
  --allow-skips  leaves out the parts that this machine can't run. Without it, the run says what they need, and fails at once

The parts run in a copy of the checkout, with its uncommitted changes, so you can go on editing. A part that fails doesn't stop the
others. The logs and reports go to a folder in target. The exit code is 0 if all parts that ran have passed.
TEXT
}

part_names() { parts | awk '{ print $1 }'; }

run_parts() { # run_parts FOLDER-OF-LOGS ARGUMENT...
  local part
  logs=$root/$1
  shift
  read_arguments "$@"
  use_jdk_25
  has mvn || fail 'Maven is needed: put mvn on the PATH'
  leave_out_impossible_parts
  prepare_folders
  trap finish EXIT
  trap 'exit 130' INT TERM HUP
  for part in $planned; do
    if [ "$part" = "${beside_others:-}" ] && [[ $planned != *"$part " ]]; then begin_beside; else run_part; fi
  done
  [ -z "$beside" ] || await_beside
  [ -z "$failed" ]
}

read_arguments() {
  local word
  planned='' allow_skips=''
  for word in "$@"; do
    case $word in
      -h | --help) usage; exit 0 ;;
      --list) part_names; exit 0 ;;
      --allow-skips) allow_skips=yes ;;
      *) grep -qxF -- "$word" <<<"$(part_names)" || wrong_usage "there is no part '$word'"; planned+=$word$'\n' ;;
    esac
  done
  # The order is always that of the list, because verify and try-it have to come before the parts that build.
  planned=$(part_names | grep -xF -- "${planned:-$(part_names)}")
}

leave_out_impossible_parts() {
  local part need possible=''
  results=''
  for part in $planned; do
    need=$(missing_for "$part")
    if [ -z "$need" ]; then possible+="$part "; else results+="LEFT OUT: $part needs $need"$'\n'; fi
  done
  [ -z "$results" ] || [ -n "$allow_skips" ] || fail "this machine can't run all parts; --allow-skips leaves these out:"$'\n'"${results//LEFT OUT:/ }"
  planned=$possible
  [ -n "$planned" ] || fail "this machine can run none of the parts:"$'\n'"$results"
}

prepare_folders() {
  git rev-parse --quiet --verify HEAD >/dev/null || fail 'a git checkout is needed'
  [ "$(git rev-parse --is-shallow-repository)" = false ] || fail "tests read earlier releases from git's history: run 'git fetch --unshallow'"
  mkdir -p "$root/target"
  if command -v flock >/dev/null; then
    exec 9>"$logs.lock"
    flock --nonblock 9 || fail "another run uses ${logs#"$root"/}"
  fi
  rm -rf "$logs"
  mkdir "$logs"
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  mkdir "$scratch/copies"
  failed='' running='' beside=''
  # A private index notes the checkout as it is now, so all copies of this run are equal.
  GIT_INDEX_FILE=$scratch/index git read-tree HEAD
  GIT_INDEX_FILE=$scratch/index git add --all
}

# Changes to the copy of the checkout with this name, and makes the copy if this run has not used it yet.
enter_copy() {
  local copy=$scratch/copies/$1
  if [ ! -d "$copy" ]; then
    GIT_INDEX_FILE=$scratch/index git -C "$root" checkout-index --all --prefix="$copy/"
    echo "gitdir: $(git -C "$root" rev-parse --absolute-git-dir)" >"$copy/.git" # tests read earlier releases from the history
  fi
  cd "$copy" || exit
}

# A part gets a process group, so that an interrupted run can end all its processes.
run_part() {
  local since=$SECONDS
  printf '\n== %s (at %d s)\n' "$part" "$SECONDS"
  set -m
  # tee outlives a TERM, so that the part's processes can still print while they clean up.
  (call_part build > >(trap '' TERM; exec tee "$logs/$part.log") 2>&1) </dev/null 9>&- &
  running=$!
  set +m
  await_part "$since"
}

# This part has a copy of its own and the lowest priority, and prints only to its log.
begin_beside() {
  printf '\n== %s runs beside the other parts\n' "$part"
  set -m
  (renice -n 19 -p "$(exec sh -c 'echo $PPID')"; call_part beside) >"$logs/$part.log" 2>&1 </dev/null 9>&- &
  beside=$!
  set +m
}

# Its time in the summary is how long the run has waited for it.
await_beside() {
  part=$beside_others running=$beside beside=''
  printf '\n== waiting for %s (at %d s)\n' "$part" "$SECONDS"
  await_part "$SECONDS"
}

await_part() { # await_part SINCE
  local result=passed
  wait "$running" || { result=FAILED; failed+=" $part"; }
  end_processes "$running"
  running=''
  keep_reports "$part"
  results+=$(printf '%s in %4d s: %s' $result $((SECONDS - $1)) "$part")$'\n'
}

call_part() { # call_part COPY
  local function
  enter_copy "$1"
  for function in "part_${part//-/_}" "part_${part%%-*}" java_tests; do
    if declare -F "$function" >/dev/null; then break; fi
  done
  "$function"
  expect_tests
}

# The processes may have to clean up first, so they get two minutes.
end_processes() { # end_processes GROUP
  local waited=0
  [ -n "$1" ] || return 0
  kill -- "-$1" 2>/dev/null || true
  while has_processes "$1"; do
    [ $((waited += 1)) -le 120 ] || { kill -9 -- "-$1" 2>/dev/null || true; break; }
    sleep 1
  done
}

# Processes that have ended don't count. In a container, nothing may ever collect them.
has_processes() { ps -A -o pgid= -o stat= | awk -v group="$1" '$1 == group && $2 !~ /^Z/ { found = 1 } END { exit !found }'; }

# Moves the reports out of the copies, where the next part would take them for its own.
keep_reports() {
  local report
  mkdir "$logs/$1"
  while read -r report; do
    mkdir -p "$logs/$1/${report%/*}"
    mv "$scratch/copies/$report" "$logs/$1/$report"
  done < <(cd "$scratch/copies" && find . -path ./beside -prune -o \( -path '*/target/*-reports' -o -path '*/target/console' -o -path '*/target/e2e.log' \) -prune -print)
}

finish() {
  local outcome=$?
  trap '' INT TERM HUP PIPE
  set +e # a failure of the summary must not change the exit code, or keep Kubernetes running
  end_processes "$running"
  end_processes "$beside"
  stop_kubernetes
  summarize "$outcome"
  exec 9>&- # the next run needn't wait until the copies are deleted
  rm -rf "$scratch"
  exit "$outcome"
}

summarize() {
  local part
  printf '\n== the longest test classes, in seconds\n'
  find "$logs" -name 'TEST-*.xml' -exec sed -nE '/<testsuite /{s/.* name="([^"]*)" time="([^"]*)".*/\2 \1/p;q;}' {} \; | sort -rn | sed -n 1,12p
  printf '\n== skipped tests, by their reasons\n'
  .ci/reports "$logs" | awk -F'\t' '$1 == "skipped" { print $4 }' | sort | uniq -c
  for part in $failed; do
    printf '\n== how %s failed; %s has the whole output\n' "$part" "${logs#"$root"/}/$part.log"
    tail -n 30 "$logs/$part.log" | cut -c -300
    .ci/reports "$logs/$part" | awk '!/^skipped/ && ++count <= 30' | cut -c -600
  done
  case $1 in 0) printf '\n== passed' ;; 130) printf '\n== interrupted' ;; *) printf '\n== FAILED' ;; esac
  printf ' after %d s\n%s' "$SECONDS" "$results"
  for part in $planned; do [[ $results == *"s: $part"$'\n'* ]] || echo "NOT FINISHED: $part"; done
  [ -z "$failed" ] || echo "To repeat what failed: $script$failed"
}

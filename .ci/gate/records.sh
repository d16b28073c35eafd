# The inputs of the gate's parts, and the records of what has passed with which. .ci/run sources this file.
# A record is the file PART/HASH or PART/SHARE/HASH. It has the reasons of the tests that were skipped. A file with the ending
# .failed says that the last run of the part or share has failed.

records=${XDG_CACHE_HOME:-$HOME/.cache}/kvorum/gate
records_kept=20
declare -A hashes

snapshot_git() { GIT_INDEX_FILE=$scratch/index git -C "$root" "$@"; }

# Notes the checkout as it is now. Parts are hashed and run from this snapshot, so an edit during a run can't count as tested.
take_snapshot() {
  local part tools
  tools=$(toolchain)
  git rev-parse --quiet --verify HEAD >/dev/null || fail 'the gate needs a git checkout'
  snapshot_git read-tree HEAD
  snapshot_git add --all
  for part in "${parts[@]}"; do
    hashes[$part]=$({ echo "$tools"; input_files "$part" --stage; input_examples "$part"; } | git hash-object --stdin)
  done
}

input_files() { # input_files PART [OPTION OF LS-FILES]
  local paths
  inputs "$1" | while read -ra paths; do snapshot_git ls-files "${@:2}" -- "${paths[@]}"; done
}

input_examples() { local page; example_pages "$1" | while read -r page; do code_blocks "$page"; done; }

# Prints the headings and code blocks of PAGE, or of PAGE#SECTION.
code_blocks() {
  local section=
  [[ $1 != *'#'* ]] || section="## ${1#*#}"
  snapshot_git show ":${1%%#*}" | awk -v section="$section" '
    !fenced && /^## / { inside = $0 == section }
    { is_fence = /^ *```/ }
    (section == "" || inside) && (fenced || is_fence || /^#/)
    is_fence { fenced = !fenced }'
}

# Changes to the part's copy of the snapshot. Of the files outside the modules it then has only the part's inputs, so a test that
# reads an undeclared one fails.
enter_tree() {
  local tree=$scratch/trees/$(tree_of "$1") page
  if [ ! -d "$tree" ]; then
    snapshot_git checkout-index --all --prefix="$tree/"
    echo "gitdir: $(git -C "$root" rev-parse --absolute-git-dir)" >"$tree/.git" # for the files of earlier releases
  fi
  cd "$tree"
  rm -rf "${outside_modules[@]}"
  input_files "$1" | while read -r page; do [ -e "$page" ] || echo "$page"; done | snapshot_git checkout-index --force --prefix="$tree/" --stdin
  example_pages "$1" | while read -r page; do
    mkdir -p "$(dirname "${page%%#*}")"
    code_blocks "$page" >"${page%%#*}"
  done
}

record_of() { echo "$records/$1/${hashes[${1%/*}]}"; }

has_passed() { [ -f "$(record_of "$1")" ] && ! has_failed "$1"; }

record() { # record PART[/SHARE] FILE
  mkdir -p "$records/$1"
  cp "$2" "$(record_of "$1")"
  rm -f "$records/$1.failed"
  (cd "$records/$1" && ls -t | sed "1,${records_kept}d" | xargs rm -f)
}

record_failure() {
  mkdir -p "$records/$1"
  touch "$records/$1.failed"
}

has_failed() { [ -f "$records/$1.failed" ]; }

# The share whose last pass is oldest, whatever its inputs were. The commit says at which share the search begins.
longest_waiting() {
  local turn=$((16#$(git rev-parse HEAD | cut -c -6))) oldest= i share
  for ((i = 0; i < shares; i++)); do
    share=$1/$(((turn + i) % shares + 1))
    if [ -z "$oldest" ] || [ "$(last_record "$share")" -ot "$(last_record "$oldest")" ]; then oldest=$share; fi
  done
  echo "$oldest"
}

# A file that doesn't exist if there is no record: that is older than any other.
last_record() { echo "$records/$1/$(ls -t "$records/$1" 2>/dev/null | sed -n 1p | grep . || echo none)"; }

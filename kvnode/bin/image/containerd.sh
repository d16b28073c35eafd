# Checks that a containerd has the images of an archive. Sourced by images and .ci/kubernetes, after archive.sh, whose
# read_manifest names the archive.

# expect_in_containerd CTR NAME...: CTR is a function that runs that containerd's ctr, in the namespace of Kubernetes.
expect_in_containerd() {
  local ctr=$1 listed image id digest
  listed=$("$ctr" images ls) || return
  for image in "${@:2}"; do
    id=$(archived_id "$image") || return
    digest=$(awk -v name="$image" '$1 == name { print $3 }' <<<"$listed")
    [ -n "$digest" ] || { echo "$image is not there" >&2; return 1; }
    leads_to "$digest" "$id" || { echo "$image is another image than ${id:0:12}, which was built" >&2; return 1; }
  done
}

# leads_to DIGEST ID: containerd lists the digest of a manifest, which names the id, or that of an index, which names manifests.
leads_to() {
  local content each
  content=$("$ctr" content get "$1") || return
  [[ $content != *"sha256:$2"* ]] || return 0
  [[ $content == *'"manifests"'* ]] || return 1
  for each in $(tr -cs 'a-z0-9:' '\n' <<<"$content" | grep '^sha256:'); do
    if leads_to "$each" "$2"; then return; fi
  done
  return 1
}

# Runs a command that loads images. Those of microk8s and minikube exit with 0 although a machine has failed, and only say so.
run_loader() {
  local said outcome=0
  said=$("$@" 2>&1) || outcome=$?
  [ $outcome != 0 ] || ! grep -E 'Failed to (import images|reach|load cached images)' <<<"$said" >&2 || return 1
  printf '%s\n' "$said"
  return $outcome
}

# Loads the archive into a Kubernetes, and then looks whether the images are there. Sourced by images.
# Each distribution has expect_NAME, which runs before the build, and load_into_NAME.

k3s_images=/var/lib/rancher/k3s/agent/images
unchecked='' # why the images can't be looked for

expect_distribution() {
  command -v "$where" >/dev/null || fail "$where is not on the PATH" \
    "If it runs on another machine, use 'save FILE' and load the file there, or 'push REGISTRY'."
  "expect_$where"
}

load() {
  local advice=() words="loading them into $where"
  [ -z "$unchecked" ] || words="sending them to $where"
  [ "$where" != microk8s ] ||
    advice=('It sends them to port 25000 of each machine, this one too: a proxy in the environment, a firewall or a full disk may be the cause.')
  read_manifest "$archive" || fail "$archive can't be read"
  step "$words" "load_into_$where" ||
    fail "$where did not load the images" "They are in $archive." ${advice[@]+"${advice[@]}"}
  [ -z "$unchecked" ] || echo "It is NOT CHECKED that $where has the images: $unchecked."
  [ "$where" != k3s ] || echo "If k3s has more machines, copy $archive into $k3s_images on each, and restart k3s there."
  echo 'A machine whose disk fills up may delete unused images. Run this command again if a pod shows ErrImagePull.'
}

# --- microk8s -------------------------------------------------------------------------------------------------

# Its status exits with 0 also when it is stopped, and on a worker.
expect_microk8s() {
  local said
  if ! said=$(microk8s status --wait-ready --timeout 30 2>&1) || [[ $said != *'microk8s is running'* ]]; then
    echo "$said" >&2
    fail "microk8s doesn't answer" "Run 'microk8s start'. Your user must be in the group microk8s, on a machine that is no mere worker."
  fi
  microk8s_ctr version >/dev/null 2>&1 || unchecked="'microk8s ctr' doesn't answer, or its sudo was refused"
}

# ctr reaches only this machine. For the others there is what they have answered to the import.
load_into_microk8s() {
  run_loader microk8s images import <"$archive" || return
  [ -n "$unchecked" ] || expect_in_containerd microk8s_ctr "${names[@]}"
}

microk8s_ctr() { microk8s ctr "$@"; }

# --- k3s ------------------------------------------------------------------------------------------------------

expect_k3s() {
  k3s=$(command -v k3s) # sudo may have another PATH
  quietly k3s_ctr version || fail "k3s doesn't answer, or sudo was refused" "Run 'sudo systemctl start k3s'."
}

# The kubelet deletes unused images from a filling disk, and these can't be pulled. k3s imports its folder again at each start.
load_into_k3s() {
  k3s_ctr images import "$archive" &&
    expect_in_containerd k3s_ctr "${names[@]}" &&
    as_root mkdir -p "$k3s_images" &&
    as_root cp "$archive" "$k3s_images/kvorum.part" &&
    as_root mv "$k3s_images/kvorum.part" "$k3s_images/kvorum-$version.tar"
}

k3s_ctr() { as_root "$k3s" ctr "$@"; }

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

# --- kind -----------------------------------------------------------------------------------------------------

expect_kind() {
  local clusters
  name=${name:-${KIND_CLUSTER_NAME:-kind}}
  clusters=$(kind get clusters) || fail "kind can't list its clusters"
  grep -qxF -- "$name" <<<"$clusters" || fail "kind has no cluster '$name'" \
    "Run 'kind create cluster', or choose one with --name. It has: $(paste -sd' ' - <<<"${clusters:-none}")"
  machines=$(kind get nodes --name "$name" | grep -v -- '-external-load-balancer$') || fail "kind can't list the machines of '$name'"
  # The machines are containers, and not always of the engine that builds.
  for provider in ${KIND_EXPERIMENTAL_PROVIDER:-docker nerdctl podman}; do
    if "$provider" exec "${machines%%$'\n'*}" true >/dev/null 2>&1; then return; fi
  done
  fail "the machine ${machines%%$'\n'*} of kind doesn't run" 'Start its container.'
}

load_into_kind() {
  local machine
  kind load image-archive "$archive" --name "$name" || return
  for machine in $machines; do
    expect_in_containerd kind_ctr "${names[@]}" || { echo "That is on the machine $machine."; return 1; }
  done
}

kind_ctr() { "$provider" exec "$machine" ctr --namespace k8s.io "$@"; }

# --- minikube -------------------------------------------------------------------------------------------------

expect_minikube() {
  quietly minikube status ${name:+--profile "$name"} || fail "minikube doesn't run" "Run 'minikube start', or choose a profile with --name."
}

# Its list joins those of all machines, so a machine that lacks an image shows only in the log.
load_into_minikube() {
  local listed image id found
  run_loader minikube image load "$archive" --alsologtostderr ${name:+--profile "$name"} || return
  listed=$(minikube image ls --format json ${name:+--profile "$name"}) || return
  for image in "${names[@]}"; do
    id=$(archived_id "$image") || return
    found=$(listed_ids "$image" <<<"$listed" | sort -u) || { echo "$image is not there"; return 1; }
    [ "$found" = "$id" ] || { echo "$image is another image than ${id:0:12}, which was built"; return 1; }
  done
}

# The distributions of Kubernetes, and their containerd.

# Source: ctr 1.6.20 itself. The list has the digest of a manifest, or of an index if the archive had one, and not the image's id.
# Here the first digit tells them apart: 0 for an id, 1 for a manifest, 2 for an index.
ctr() { # ctr MACHINE WORD...
  local file id kind=1
  [ "$DOCKER_IS" != containerd ] || kind=2
  case "${*:2}" in
    'images import '*) import "$1" <"$4" ;;
    'images ls')
      echo 'REF TYPE DIGEST SIZE PLATFORMS LABELS'
      for file in "$STATE/machines/$1"/*; do
        [ -f "$file" ] || continue
        id=$(cat "$file")
        echo "docker.io/$(name_of "$file") application/vnd.oci.image.manifest.v1+json sha256:$kind${id:1} 2.9 KiB linux/amd64 -"
      done ;;
    'content get sha256:2'*) echo "{\"schemaVersion\":2,\"manifests\":[{\"digest\":\"sha256:1${4:8}\"}]}" ;;
    'content get sha256:1'*) echo "{\"schemaVersion\":2,\"config\":{\"digest\":\"sha256:0${4:8}\"},\"layers\":[]}" ;;
  esac
}

# Source: github.com/canonical/microk8s. do_image_import in scripts/wrappers/distributed_op.py prints a failure and goes on.
# exit_if_stopped in scripts/wrappers/common/utils.py exits with 0, as does microk8s-status.wrapper on a worker.
stub_microk8s() {
  case $1:$TROUBLE in
    status:stopped) echo 'microk8s is not running, try microk8s start' ;;
    status:worker) echo 'This MicroK8s deployment is acting as a node in a cluster.' ;;
    status:*) echo 'microk8s is running' ;;
    ctr:*) ctr this "${@:2}" ;;
    images:*)
      echo 'Pushing OCI images to 192.0.2.1:25000'
      if [ "$TROUBLE" = unreachable ]; then echo 'Failed to reach 192.0.2.1:25000: ProxyError'; else import this; fi
      echo 'Pushing OCI images to 192.0.2.2:25000'
      [ "$TROUBLE" != 'full disk on other' ] || echo 'Failed to import images on 192.0.2.2:25000: no space left on device' ;;
  esac
}

# Source: github.com/k3s-io/k3s, pkg/ctr/main.go: containerd's ctr, with k3s's socket and the namespace k8s.io as defaults.
stub_k3s() { ctr this "${@:2}"; }

stub_sudo() { case $1 in */k3s) "$@" ;; esac; }

stub_id() { echo 1000; }

# Source: github.com/kubernetes-sigs/kind, pkg/cmd/kind/get/nodes and load/image-archive. The list has the load balancer, which gets no images.
stub_kind() {
  case "$1 $2" in
    'get clusters') printf '%s\n' kind dev ;;
    'get nodes') printf '%s\n' "$4"-{external-load-balancer,control-plane,worker} ;;
    'load image-archive') import "$5-control-plane" <"$3" && import "$5-worker" <"$3" ;;
  esac
}

# Source: github.com/kubernetes/minikube, pkg/minikube/machine/cache_images.go. DoLoadImages only logs a machine's failure, and
# ListImages joins the lists of all machines.
stub_minikube() {
  local file entries=''
  case "$1 $2" in
    'image load')
      import this <"$3"
      if [ "$TROUBLE" != 'full disk on other' ]; then import other <"$3"
      elif [[ $* == *--alsologtostderr* ]]; then echo 'W cache_images.go] Failed to load cached images for "minikube": no space left' >&2; fi
      [ "$TROUBLE" != 'missing on all' ] || rm "$STATE"/machines/*/*chaos* ;;
    'image ls')
      for file in "$STATE"/machines/*/*; do
        entries+=",{\"id\":\"$(cat "$file")\",\"repoDigests\":[],\"repoTags\":[\"docker.io/$(name_of "$file")\"],\"size\":\"1\"}"
      done
      echo "[${entries#,}]" ;;
  esac
}

# Docker and Podman. DOCKER_IS is "docker", "containerd" for Docker with that image store, or "podman" for the package podman-docker.

# Source: github.com/moby/moby, daemon/internal/image/tarexport/save.go. RepoTags lack docker.io, and Config is a path. With
# containerd's store an image's Id is the digest that index.json has for it: daemon/containerd/image_inspect.go.
stub_docker() {
  local image id entries='' index=''
  [ "$DOCKER_IS" != podman ] || { stub_podman "$@"; return; }
  case "$*" in
    'save --help') echo '  -o, --output string   Write to a file, instead of STDOUT' ;;
    *' --multi-image-archive'* | *' --tls-verify'* | *' --pull=never'*) echo 'unknown flag' >&2; return 125 ;;
    'image inspect '*) id=$(built "$5") && echo "sha256:$(docker_id "$id")" ;;
    'save --output '*)
      for image in "${@:4}"; do
        id=$(built "$image") || return
        entries+=",{\"Config\":\"blobs/sha256/$id\",\"RepoTags\":[\"${image#docker.io/}\"],\"Layers\":[\"blobs/sha256/$(new_id layer)\"]}"
        index+=",{\"digest\":\"sha256:2${id:1}\"}"
      done
      write_archive "$3" "[${entries#,}]" "{\"manifests\":[${index#,}]}" ;;
    *) engine "$@" ;;
  esac
}

docker_id() { if [ "$DOCKER_IS" = containerd ]; then echo "2${1:1}"; else echo "$1"; fi; }

# Source: Podman 4.3.1 itself, and Save in github.com/containers/podman, pkg/domain/infra/abi/images.go. Without the option it saves the
# first image under all names, and exits with 0. It speaks HTTPS to localhost too.
stub_podman() {
  local image entries='' tags=''
  case "$*" in
    'save --help') echo '  -m, --multi-image-archive   Interpret additional arguments as images not tags' ;;
    'image inspect '*) built "$5" ;;
    'save --output '*)
      if [ "$4" = --multi-image-archive ] && [ "$TROUBLE" != 'one image saved' ]; then
        for image in "${@:5}"; do entries+=",{\"Config\":\"$(built "$image").json\",\"RepoTags\":[\"$image\"],\"Layers\":[]}"; done
      else
        for image in "${@:4}"; do [[ $image == -* ]] || tags+=",\"$image\""; done
        image=${tags#,\"}
        entries="{\"Config\":\"$(built "${image%%\"*}").json\",\"RepoTags\":[${tags#,}],\"Layers\":[]}"
      fi
      write_archive "$3" "[${entries#,}]" ;;
    *' --tls-verify=false') ;;
    'push localhost'[:/]* | 'manifest '*' docker://localhost'[:/]*) echo 'http: server gave HTTP response to HTTPS client' >&2; return 125 ;;
    *) engine "$@" ;;
  esac
}

engine() {
  local words="$*" tag
  case $words in
    'build '*' --tag '*)
      tag=${words#* --tag } tag=${tag%% *}
      mkdir -p "$STATE/built"
      case $TROUBLE in
        'nothing built') ;;
        'equal images') new_id equal >"$STATE/built/$(file_of "$tag")" ;;
        *) new_id "$tag" >"$STATE/built/$(file_of "$tag")" ;;
      esac ;;
    'exec '*' true') [ "$program" = docker ] || { echo 'Error: no such container' >&2; return 125; } ;;
    'exec '*-external-load-balancer' ctr '*) echo 'exec: "ctr": executable file not found in PATH' >&2; return 127 ;;
    'exec '*' ctr --namespace k8s.io '*) ctr "$2" "${@:6}" ;;
    'exec '*' ctr '*) ctr empty "${@:4}" ;;
  esac
}

built() { cat "$STATE/built/$(file_of "$1")" 2>/dev/null || { echo "Error: No such image: $1" >&2; return 1; }; }

write_archive() { # write_archive FILE MANIFEST [INDEX]
  mkdir -p "$STATE/archive"
  echo "$2" >"$STATE/archive/manifest.json"
  echo "${3:-}" >"$STATE/archive/index.json"
  tar -cf "$1" -C "$STATE/archive" manifest.json ${3:+index.json}
}

stub_mvn() {
  local module
  echo "JAVA_HOME=${JAVA_HOME:-}" >>"$STATE/calls"
  for module in kvnode operator chaos; do mkdir -p $module/target && : >$module/target/$module.jar; done
}

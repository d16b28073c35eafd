# Saves images into an archive, and checks by their ids that it has them. Sourced by images and .ci/kubernetes, which set engine.
# An image's id is the digest of its configuration here, which stays the same wherever the image is loaded.

# The package podman-docker installs Podman under the name docker.
is_podman() { [[ $("$engine" save --help 2>&1) == *--multi-image-archive* ]]; }

# save_images FILE NAME...: in one archive the images share their layers.
save_images() {
  local options=(--output "$1") image
  if is_podman; then options+=(--multi-image-archive); fi # else it saves the first image under all names
  "$engine" save "${options[@]}" "${@:2}" || return
  read_manifest "$1" || return
  for image in "${@:2}"; do expect_in_archive "$1" "$image" || return; done
}

expect_in_archive() { # expect_in_archive FILE NAME
  local built saved
  built=$(built_id "$2") || return
  saved=$(archived_id "$2") || return
  # With containerd's image store, Docker calls an image by the digest that the archive's index.json has for it.
  [ "$saved" = "$built" ] || [[ $(tar -xOf "$1" index.json 2>/dev/null) == *"sha256:$built"* ]] ||
    { echo "the archive has $2 as ${saved:0:12}, and $engine has it as ${built:0:12}" >&2; return 1; }
}

built_id() {
  local id
  id=$("$engine" image inspect --format '{{.Id}}' "$1") && [ -n "$id" ] && echo "${id#sha256:}"
}

archived_id() { # archived_id NAME: after read_manifest
  listed_ids "$1" <<<"$archive_manifest" || { echo "the archive has no $1" >&2; return 1; }
}

# Tar reads a whole archive to find this file, so it is kept for archived_id.
read_manifest() { archive_manifest=$(tar -xOf "$1" manifest.json); }

# Reads a JSON list of images, each of which has its id first, and prints the ids of those with this name. Docker leaves out docker.io.
listed_ids() {
  tr -d ' \t\r\n' | tr '{' '\n' | grep -F -e "\"$1\"" -e "\"${1#docker.io/}\"" | sed -E 's/([0-9a-f]{64}).*/\1/; s/.*(.{64})$/\1/'
}

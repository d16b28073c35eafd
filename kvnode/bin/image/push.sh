# Pushes the images to a registry. Sourced by images.

push_all() {
  local image
  for image in "${images[@]}"; do push "$image" "$version"; done
  say_how_to_pull
}

# Each platform has a tag of its own, and the version's tag lists them. Nothing is pushed before all are built.
push_for_all_platforms() {
  local platform image parts
  for platform in "${platforms[@]}"; do build_all "$version-${platform#*/}" --platform "$platform"; done
  for image in "${images[@]}"; do
    parts=()
    for platform in "${platforms[@]}"; do
      push "$image" "$version-${platform#*/}"
      parts+=("$registry/kvorum/$image:$version-${platform#*/}")
    done
    step "pushing $registry/kvorum/$image:$version" push_list "$registry/kvorum/$image:$version" "${parts[@]}" || not_pushed
  done
  say_how_to_pull
}

push() { # push IMAGE TAG
  local pushed=$registry/kvorum/$1:$2
  "$engine" tag "$repository/$1:$2" "$pushed"
  step "pushing $pushed" with_registry push "$pushed" || not_pushed
}

push_list() { # push_list NAME PART...
  local list=localhost/kvorum-list:$$ part outcome=0
  is_podman || { "$engine" buildx imagetools create --tag "$@"; return; }
  "$engine" manifest create "$list" || return
  for part in "${@:2}"; do with_registry manifest add "$list" "docker://$part" || outcome=$?; done
  [ $outcome != 0 ] || with_registry manifest push --all "$list" "docker://$1" || outcome=$?
  "$engine" manifest rm "$list"
  return $outcome
}

# A registry on this machine, such as that of microk8s, has no TLS. Docker expects that, and Podman has to be told.
with_registry() {
  local loopback='^(localhost|127(\.[0-9]+){3})([:/]|$)'
  if [[ $registry =~ $loopback ]] && is_podman; then "$engine" "$@" --tls-verify=false; else "$engine" "$@"; fi
}

not_pushed() {
  fail "$engine could not push to $registry" "If it asks for authentication, run '$engine login ${registry%%/*}'." \
    "A registry on another machine needs TLS, unless the settings of $engine name it as insecure."
}

say_how_to_pull() {
  [ "$registry/kvorum" = "$repository" ] ||
    echo "Install the chart with '--set imageRegistry=$registry', and give each KVCluster 'spec.imageRegistry: $registry'."
}

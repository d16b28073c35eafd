# Keeps the new volumes out of the folders of the old ones. Some storage names the folder of a volume after its claim, and the new claims
# have the names of the old ones. Then two volumes have one folder, and the deletion of either one erases the data of both.

about_folders="$by_hand#storage-that-reuses-folders"

# The parameter pathPattern is that of local-path, and subDir that of the CSI driver for NFS. Only a volume's name makes a folder unique.
check_storage_class() {
  local class='' name is_default pattern
  read_object kvclusters.kvorum.dev "$cluster" class=.spec.storage.class
  list_objects storageclasses '' .metadata.name '.metadata.annotations.storageclass\.kubernetes\.io/is-default-class' \
    .parameters.{pathPattern,subDir,subdir}
  while IFS='|' read -r name is_default pattern; do
    if [ -n "$class" ]; then [ "$name" = "$class" ]; else [ "$is_default" = true ]; fi || continue
    case ${pattern//|/} in '' | *.PVName* | *'{pv.metadata.name}'*) continue ;; esac
    fail 3 "the StorageClass $name would give the new nodes the folders of the old volumes. Correct it first: $about_folders" \
      "It names each folder ${pattern//|/}"
  done <<<"$listing"
}

# Other storage may reuse folders without showing it in its class. The new nodes then find old data, and the operator forms no cluster.
fail_with_old_folders() {
  local row volume
  list_claims
  for row in $claim_rows; do
    IFS='|' read -r _ volume _ <<<"$row"
    [ -z "$volume" ] || retain_volume "$volume"
  done
  fail 3 "the new claims have old data, so their storage has given them folders of the old volumes" \
    "Deleting such a claim can erase that data. Go on as $about_folders describes."
}

# list_shared_volumes VOLUME...: sets $listing to those of these volumes whose folder has the data of a volume that is not among them.
# Machines don't count, because the same path on two machines may be one shared folder.
list_shared_volumes() {
  list_objects persistentvolumes '' .metadata.name .spec.{hostPath,local,nfs}.path .spec.csi.volumeAttributes.{subDir,subdir} \
    .spec.csi.volumeHandle
  listing=$(awk -F '|' -v given=" $* " '
    { folder = $2 $3 $4 $5 $6; if (folder == "") folder = $7; if (folder == "") next; sub(/\/*$/, "/", folder) }
    index(given, " " $1 " ") { old[$1] = folder; next }
    { others[folder] }
    END { for (name in old) for (other in others) if (index(other, old[name]) == 1) { print name; break } }
  ' <<<"$listing") || fail 3 "the folders of the volumes can't be compared"
}

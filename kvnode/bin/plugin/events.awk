# Prints the Events of one cluster, from lines of event|KIND|NAME|UID|TEXT. An Event doesn't name the cluster of its object.
# - An object that exists has an owner, by its labels or its spec.
# - One that is gone is known by the whole name that the operator or Kubernetes gives it. A prefix won't do: demo-eu-0 begins like demo-0.

part == "objects" { note_object(); next }
part == "claims" { owners["persistentvolumeclaim/" $0] = cluster; next }
part == "events" && !/^event\|/ { lines[count] = lines[count] "\n" $0; next } # a message may have several lines
part == "events" { note_event() }

END {
  for (each in clusters) cluster_count++
  is_alone = are_clusters_listed && cluster_count == 1
  for (i = 1; i <= count; i++) {
    if (is_own(objects[i]) || is_alone && is_untraceable(objects[i])) {
      printed = 1
      print lines[i]
    } else if (is_untraceable(objects[i])) {
      left_out++
    }
  }
  if (!printed) print "Kubernetes has no Event of this cluster now."
  if (left_out) print "Events of deleted users, keyspaces, restores and standbys, left out because they may be another cluster's: " left_out
}

function note_event(    field, object) {
  split($0, field, "|")
  object = tolower(field[2]) "/" field[3]
  objects[++count] = object
  sub(/^event\|[^|]*\|[^|]*\|[^|]*\|/, "")
  lines[count] = $0
  if (object ~ /^kvcluster\//) clusters[object]
  if (object == "kvrestore/" cluster "-initial" && is_own(object)) jobs[job_by_uid("restore", field[4])] = cluster
}

# The fields are those of list_objects in report.sh.
function note_object(    field, kind, owner) {
  split($0, field, "|")
  kind = tolower(field[1])
  if (kind == "kvcluster") {
    owner = field[2]
    clusters["kvcluster/" owner]
    are_clusters_listed = 1
  } else if (kind ~ /^kv/) {
    owner = field[4]
  } else {
    owner = field[7] ~ /^kvorum(-backup|-increment|-restore|-standby)?$/ ? field[8] : field[6]
  }
  owners[kind "/" field[2]] = owner
  if (kind == "job") jobs[field[2]] = owner
  if (kind ~ /^kv(restore|standby)$/) jobs[job_by_uid(substr(kind, 3), field[3])] = owner
}

function job_by_uid(purpose, uid) {
  gsub(/-/, "", uid)
  return purpose "-" substr(uid, 1, 12)
}

function is_own(object,    kind, name) {
  if (object in owners) return owners[object] == cluster
  kind = substr(object, 1, index(object, "/") - 1)
  name = substr(object, length(kind) + 2)
  if (kind == "pod") return name ~ ("^" cluster "-[0-9][0-9]?[0-9]?$") || is_own_job(job_of(name))
  if (kind == "persistentvolumeclaim") return name ~ ("^data-" cluster "-[0-9]+$")
  if (kind == "job") return is_own_job(name)
  if (kind == "cronjob") return name == cron_job("-backup") || name == cron_job("-increment")
  if (kind == "service") return name == cluster || name == cluster "-peers" || name == cluster "-admin"
  if (kind == "endpoints") return is_own("service/" name)
  if (kind == "kvuser") return name == cluster "-backup" || name in jobs && jobs[name] == cluster
  if (kind == "kvrestore") return name == cluster "-initial"
  return name == cluster && kind ~ /^(kvcluster|statefulset|ingress|httproute|networkpolicy|poddisruptionbudget|podmonitor)$/
}

# A CronJob names its Jobs after itself and the minute since 1970.
function is_own_job(name) {
  if (name in jobs) return jobs[name] == cluster
  return sub(/-[0-9][0-9][0-9][0-9][0-9][0-9]+$/, "", name) && is_own("cronjob/" name)
}

# A Job names its pods after itself and a dash, cut to 58 characters, and five random ones.
function job_of(pod,    base, name) {
  base = substr(pod, 1, length(pod) - 5)
  if (length(base) < 58) return sub(/-$/, "", base) ? base : ""
  for (name in jobs) if (substr(name "-", 1, 58) == base) return name
  return sub(/-$/, "", base) ? base : base "000" # in place of the digits of the minute that were cut
}

function cron_job(suffix,    name) {
  name = substr(cluster, 1, 52 - length(suffix))
  sub(/-$/, "", name)
  return name suffix
}

# A deleted KVUser, KVKeyspace, KVRestore or KVStandby has left nothing that names its cluster.
function is_untraceable(object,    name) {
  if (object in owners) return 0
  name = substr(object, index(object, "/") + 1)
  if (object ~ /^pod\//) name = job_of(name)
  if (name in jobs) return 0
  if (object ~ /^kv(user|keyspace|restore|standby)\//) return 1
  return object ~ /^(job|pod)\// && name ~ /^(restore|standby)-[0-9a-f]+$/ && length(name) == 20
}

# Describes a pod of the backup image that reaches a target of backups. The options of the user override the cluster's settings.

default_image=docker.io/kvorum/backup:0.8.0
container_state='.status.containerStatuses[?(@.name=="backup")].state'

# The target: a bucket or a claim, and what a pod needs to reach it.
url='' claim='' secret='' ca='' account=''

# The server-side encryption of the cluster's own backups, and their bucket.
encryption='' kms_key='' encrypted_url=''

image='' pull_policy='' requests=cpu=100m,memory=256Mi limits=memory=512Mi
context='' pull_secrets='' tolerations='' node_selector='' affinity='' # as JSON
variables='' # items of a list of YAML, each with a comma after it
owner=''     # USER:GROUP of the files that the pod writes; a part is empty if the platform chooses it

# take_target OPTION: the option is the one that names a bucket.
take_target() {
  if take "$1"; then url=$value; fi
  if take --claim; then check_name --claim "$value"; claim=$value; fi
  [ -z "$url" ] || [ -z "$claim" ] || fail 2 "$1 and --claim exclude each other"
  case $url in
    '' | s3://?*) ;;
    *) fail 2 "a pod can't reach $url" "$1 takes s3://bucket/prefix. For a volume use --claim, and for a folder of this machine 'kv backup'." ;;
  esac
}

take_store_options() {
  if take --secret; then check_name --secret "$value"; secret=$value; fi
  if take --ca-config-map; then check_name --ca-config-map "$value"; ca=$value; fi
  if take --service-account; then check_name --service-account "$value"; account=$value; fi
}

take_pod_options() {
  if take --pull-secret; then check_name --pull-secret "$value"; pull_secrets="[{name: $(quoted "$value")}]"; fi
  if take --image; then image=$value; fi
  if take --requests; then check_resources --requests "$value"; requests+=,$value; fi
  if take --limits; then check_resources --limits "$value"; limits+=,$value; fi
  if take --run-as || [ -z "$context" ]; then
    case ${value:=65532} in
      platform) context='' owner='' ;;
      0* | *[!0-9]*) fail 2 "--run-as can't be $value" 'It is a number above 0, or "platform".' ;;
      *) context="runAsUser: $value, runAsGroup: $value, fsGroup: $value, fsGroupChangePolicy: OnRootMismatch, " owner=$value:$value ;;
    esac
    context="{${context}runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}"
  fi
}

check_resources() {
  local pair='[a-z][a-zA-Z0-9./-]*=[0-9.][0-9.a-zA-Z]*'
  local list="^$pair(,$pair)*\$"
  [[ $2 =~ $list ]] || fail 2 "$1 can't be '$2'" "Write it as in $1 cpu=500m,memory=512Mi"
}

# read_target [ADVICE]: takes the target from spec.backup. It stays empty if the cluster has none.
read_target() {
  local fields at=.spec.backup.target
  fields=$("${kubectl[@]}" get kvclusters.kvorum.dev "$cluster" \
    -o "jsonpath={$at.claimName}|{$at.secretName}|{$at.caConfigMap}|{$at.serviceAccountName}|{$at.url}" </dev/null) ||
    fail 3 "the KVCluster $cluster can't be read" "$@"
  IFS='|' read -r claim secret ca account url <<<"$fields"
}

# The CronJob has what the operator made of spec.pod and spec.imageRegistry. Only some of its variables are for the store.
read_pod_settings() {
  local at=.spec.jobTemplate.spec.template.spec store=.spec.backup.target fields field template='' name prefix=${cluster:0:45}
  for field in 'containers[0].'{image,imagePullPolicy} securityContext imagePullSecrets tolerations nodeSelector affinity; do
    template+="{$at.$field}{\"\\n\"}"
  done
  for field in requests limits; do template+="$(resources_template "$at.containers[0].resources.$field"){\"\\n\"}"; done
  template+="$(owner_template "$at"){\"\\n\"}"
  fields=$("${kubectl[@]}" get kvclusters.kvorum.dev "$cluster" \
    -o "jsonpath={$store.serverSideEncryption}|{$store.kmsKeyId}|{$store.url}{\"\\n\"}{range .spec.pod.env[*]}{@}, {end}" </dev/null) ||
    fail 3 "the KVCluster $cluster can't be read" 'For a lost cluster, leave --cluster out.'
  IFS='|' read -r encryption kms_key encrypted_url <<<"$fields"
  variables=$(sed 1d <<<"$fields")
  "${kubectl[@]}" get cronjob "${prefix%-}-backup" --ignore-not-found -o "jsonpath=$template" </dev/null >"$work/settings"
  [ -s "$work/settings" ] || return 0
  for name in image pull_policy context pull_secrets tolerations node_selector affinity requests limits owner; do
    IFS= read -r "${name?}"
  done <"$work/settings"
}

# resources_template PATH: kubectl prints these requests or limits as in cpu=2,memory=1Gi,ephemeral-storage=
resources_template() { echo "cpu={$1.cpu},memory={$1.memory},ephemeral-storage={$1.ephemeral-storage}"; }

# owner_template PATH: kubectl prints $owner for the spec of a pod.
owner_template() { echo "{$1.securityContext.runAsUser}:{$1.securityContext.fsGroup}"; }

bucket_of() { cut -d/ -f3 <<<"$1"; }

# The value of --in and --to, as a string of YAML.
target_place() { quoted "${url:-/data/backups}"; }

# pod_spec ACCESS SCRIPT ARGUMENTS [MOUNTS VOLUMES]: prints the members of a spec that meets the restricted Pod Security standard.
# ACCESS is "read" or "write", for the target's claim. The script gets the arguments. The lists are YAML without their brackets.
pod_spec() {
  local sources='' mounts="{name: tmp, mountPath: /tmp}${4:+, $4}" volumes="{name: tmp, emptyDir: {}}${5:+, $5}" env=$variables
  local read_only=true
  [ "$1" = read ] || read_only=false
  if [ -n "$secret" ]; then sources="{secretRef: {name: $(quoted "$secret")}}"; fi
  if [ -n "$ca" ]; then
    env+='{name: AWS_CA_BUNDLE, value: /store-ca/ca.crt}, '
    mounts+=', {name: store-ca, mountPath: /store-ca}'
    volumes+=", {name: store-ca, configMap: {name: $(quoted "$ca"), optional: true}}"
  fi
  if [ -n "$encryption" ] && [ "$(bucket_of "$url")" = "$(bucket_of "$encrypted_url")" ]; then
    env+="{name: KV_S3_SERVER_SIDE_ENCRYPTION, value: $(quoted "$encryption")}, "
    if [ -n "$kms_key" ]; then env+="{name: KV_S3_KMS_KEY_ID, value: $(quoted "$kms_key")}, "; fi
  fi
  if [ -n "$claim" ]; then
    mounts+=", {name: data, mountPath: /data, readOnly: $read_only}"
    volumes+=", {name: data, persistentVolumeClaim: {claimName: $(quoted "$claim"), readOnly: $read_only}}"
  fi
  cat <<END
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  serviceAccountName: $(quoted "$account")
  securityContext: $context
  imagePullSecrets: ${pull_secrets:-[]}
  tolerations: ${tolerations:-[]}
  nodeSelector: ${node_selector:-null}
  affinity: ${affinity:-null}
  volumes: [$volumes]
  containers:
$(container_head backup)
    command: [sh, -c, $(quoted "$2"), kv]
    args: [$3]
    env: [$env]
    envFrom: [$sources]
    securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
    volumeMounts: [$mounts]
END
}

# container_head NAME: the members that all containers of the pod have in common.
container_head() {
  cat <<END
  - name: $1
    image: $(quoted "${image:-$default_image}")
    imagePullPolicy: ${pull_policy:-IfNotPresent}
    resources: {requests: {$(quantities "$requests")}, limits: {$(quantities "$limits")}}
END
}

# quantities NAME=QUANTITY,...: as members of a map of YAML. The last of each name counts, unless its quantity is empty.
quantities() {
  local pair rest=$1, members=''
  while [ -n "$rest" ]; do
    pair=${rest%%,*} rest=${rest#*,}
    if [ -n "${pair#*=}" ] && [[ ,$rest != *",${pair%%=*}="* ]]; then members+="${members:+, }${pair%%=*}: '${pair#*=}'"; fi
  done
  printf %s "$members"
}

# As a string of YAML, on one line.
quoted() {
  local quote="'" line=${1//[$'\r\n']/}
  printf "'%s'" "${line//$quote/$quote$quote}"
}

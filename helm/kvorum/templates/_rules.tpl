{{/*
Rules that values.schema.json can't express: those about two values, and those with helpful messages. For a KVCluster that is applied
without Helm the API server checks the same by the CRD. Defaults are the CRD's.
*/}}
{{- define "kvorum.rules" -}}
{{- include "kvorum.rules.forgotten" . }}
{{- include "kvorum.backup.rules" . }}
{{- range .Values.operator.env }}
  {{- if hasPrefix "KVORUM_OPERATOR_" .name }}
    {{- fail (printf "\n\noperator.env may not set %s: the chart sets KVORUM_OPERATOR_* from its other values" .name) }}
  {{- end }}
{{- end }}
{{- range keys (.Values.commonLabels | default dict) (.Values.commonAnnotations | default dict) }}
  {{- if regexMatch "^((kvorum[.]dev|helm[.]sh)/.*|app[.]kubernetes[.]io/(name|instance|component|managed-by|version))$" . }}
    {{- fail (printf "\n\ncommonLabels and commonAnnotations may not set %s: the chart or the operator sets it" .) }}
  {{- end }}
{{- end }}
{{- if .Values.cluster.enabled }}
{{- /*
The cluster isn't a hook, which could be in the first install: Helm 3 adopts the object of a hook into the release later without comparing
it, and the values of that upgrade would be lost silently.
*/}}
{{- if not (.Capabilities.APIVersions.Has "kvorum.dev/v1alpha1/KVCluster") }}
  {{- fail "\n\ncluster.enabled is true, and KVCluster is not known here yet. Helm can't bring a kind and a resource of it at once: install with cluster.enabled=false first, and then upgrade with cluster.enabled=true (helm template needs --api-versions kvorum.dev/v1alpha1/KVCluster)" }}
{{- end }}
{{- $namespace := include "kvorum.cluster.namespace" . }}
{{- if and .Values.operator.namespaces (not (has $namespace .Values.operator.namespaces)) }}
  {{- fail (printf "\n\nthe cluster's namespace is '%s', and operator.namespaces has %s alone: the operator wouldn't manage it" $namespace (join ", " .Values.operator.namespaces)) }}
{{- end }}
{{- $spec := include "kvorum.cluster.spec" . | fromYaml }}
{{- $name := .Values.cluster.name }}
{{- if or (gt (len $name) 52) (not (regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" $name)) }}
  {{- fail (printf "\n\ncluster.name is '%s', and must be of at most 52 lower-case letters, digits and dashes, a letter first: pods and Services are called after it" $name) }}
{{- end }}
{{- if not (regexMatch "^[0-9]+([.][0-9]+)?([KMGTPE]i|[kMGTPE])?$" $spec.storage.size) }}
  {{- fail (printf "\n\ncluster.spec.storage.size is '%s', and must be a quantity, as 10Gi or 500Mi" $spec.storage.size) }}
{{- end }}
{{- with ($spec.ingress | default dict).path }}
  {{- if not (hasPrefix "/" .) }}
    {{- fail (printf "\n\ncluster.spec.ingress.path is '%s', and must begin with /" .) }}
  {{- end }}
{{- end }}
{{- $replicas := int ($spec.replicas | default 3) }}
{{- $factor := int ($spec.replicationFactor | default 3) }}
{{- if eq (mod $factor 2) 0 }}
  {{- fail (printf "\n\ncluster.spec.replicationFactor is %d, and must be odd: an even number bears no more failures than one less" $factor) }}
{{- end }}
{{- if gt $factor $replicas }}
  {{- fail (printf "\n\ncluster.spec.replicationFactor is %d, and must not be over cluster.spec.replicas, which is %d: each replica of a shard needs a node of its own" $factor $replicas) }}
{{- end }}
{{- if and (dig "pod" "platformIds" false $spec) $spec.storage.chown }}
  {{- fail "\n\ncluster.spec.pod.platformIds needs cluster.spec.storage.chown=false, since chown runs as root and has to know the nodes' user" }}
{{- end }}
{{- $tls := dig "tls" "nodes" "Disabled" $spec }}
{{- if and (eq (dig "access" "mode" "Open" $spec) "Enforced") (ne $tls "Required") }}
  {{- fail (printf "\n\ncluster.spec.tls.nodes is %s, and access.mode Enforced needs Required: to open the cluster, set cluster.spec.access.mode to Observe or Open as well" $tls) }}
{{- end }}
{{- if and (include "kvorum.cluster.hasUser" .) (not (.Capabilities.APIVersions.Has "kvorum.dev/v1alpha1/KVUser")) }}
  {{- fail "\n\nthe cluster comes with a user, and KVUser is not known here yet: upgrade the release with its former values first, or set cluster.user=false (helm template needs --api-versions kvorum.dev/v1alpha1/KVUser)" }}
{{- end }}
{{- range $name, $value := ($spec.config | default dict) }}
  {{- $known := list "sync" "sync-interval" "request-timeout" "drain-timeout" "idle-timeout" "dead-after" "finish-upgrade-after" "sweep-interval" "block-cache" "write-buffers" "allowed-origins" "tls-new-ca-delay" "tls-old-ca-trust" "slow-request" "tracing-endpoint" "tracing-ratio" "compare-interval" "warm-up" "auto-repair" "background-rate" "outage-limit" "upgrade-without" }}
  {{- if not (has $name $known) }}
    {{- fail (printf "\n\ncluster.spec.config may set %s, and not '%s': the rest is the operator's" (join ", " $known) $name) }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/*
Refuses values that leave out a cluster of this release. That is mostly a mistake: helm upgrade --set forgets what was set before. The
cluster would stay unchanged, and when the values name it again, Helm 3 would apply none of them.
*/}}
{{- define "kvorum.rules.forgotten" -}}
{{- if and .Release.IsUpgrade (.Capabilities.APIVersions.Has "kvorum.dev/v1alpha1/KVCluster") }}
{{- $wanted := ternary (printf "%s/%s" (include "kvorum.cluster.namespace" .) .Values.cluster.name) "" .Values.cluster.enabled }}
{{- range (lookup "kvorum.dev/v1alpha1" "KVCluster" "" "").items }}
  {{- $of := .metadata.annotations | default dict }}
  {{- $ours := and (eq (get $of "meta.helm.sh/release-name") $.Release.Name) (eq (get $of "meta.helm.sh/release-namespace") $.Release.Namespace) }}
  {{- if and $ours (ne $wanted (printf "%s/%s" .metadata.namespace .metadata.name)) }}
    {{- $kubectl := printf "kubectl -n %s" .metadata.namespace }}
    {{- fail (printf "\n\nKVCluster %s came with this release, and the values of this upgrade leave it out.\nhelm upgrade forgets earlier values once it is given new ones: add --reset-then-reuse-values.\nIf the cluster is to go, delete it first: %s delete kv %s\nIf it is to go on without Helm: %s annotate kv %s meta.helm.sh/release-name-" .metadata.name $kubectl .metadata.name $kubectl .metadata.name) }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}

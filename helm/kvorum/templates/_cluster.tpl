{{/* The KVCluster that is there already, as JSON. A lookup of an unknown kind fails before kvorum.rules can explain what to do. */}}
{{- define "kvorum.cluster.existing" -}}
{{- if .Capabilities.APIVersions.Has "kvorum.dev/v1alpha1/KVCluster" }}
  {{- toJson (lookup "kvorum.dev/v1alpha1" "KVCluster" (include "kvorum.cluster.namespace" .) .Values.cluster.name) }}
{{- else }}{}{{ end }}
{{- end }}

{{/*
Not empty if the chart closes the cluster: it creates the cluster, or it has closed it when it did. A cluster that was deleted and has
left its data is not new: it was open unless it has left its CAs, too.
*/}}
{{- define "kvorum.cluster.isClosed" -}}
{{- if ne (toString .Values.cluster.closed) "false" }}
  {{- $namespace := include "kvorum.cluster.namespace" . }}
  {{- $name := .Values.cluster.name }}
  {{- $found := include "kvorum.cluster.existing" . | fromJson }}
  {{- if $found }}
    {{- dig "metadata" "annotations" "kvorum.dev/closed-by-chart" "" $found }}
  {{- else if or (not (lookup "v1" "ConfigMap" $namespace (print $name "-bootstrap"))) (lookup "v1" "ConfigMap" $namespace (print $name "-trust")) }}
    {{- print "true" }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The cluster's spec: the values, over the defaults of a closed cluster. */}}
{{- define "kvorum.cluster.spec" -}}
{{- $defaults := dict }}
{{- if include "kvorum.cluster.isClosed" . }}
  {{- $defaults = dict "tls" (dict "nodes" "Required") "access" (dict "mode" "Enforced") }}
{{- end }}
{{- range $name := list "imageRegistry" "commonLabels" "commonAnnotations" }}
  {{- with get $.Values $name }}{{ $_ := set $defaults $name (deepCopy .) }}{{ end }}
{{- end }}
{{- with include "kvorum.backup.spec" . }}{{ $_ := set $defaults "backup" (fromJson .) }}{{ end }}
{{- $spec := mergeOverwrite $defaults (deepCopy .Values.cluster.spec) }}
{{- if and (kindIs "map" $spec.ingress) (not (hasKey $spec.ingress "enabled")) }}
  {{- $_ := set $spec.ingress "enabled" (not (include "kvorum.cluster.omitsIngress" (list . $spec))) }}
{{- end }}
{{- toYaml $spec }}
{{- end }}

{{/*
Not empty if the cluster gets no ingress, although the values don't disable it. It takes the root context and the spec. That happens only
if the values set nothing of the ingress:
- A cluster that exists keeps its ingress, or stays without one.
- A new cluster that needs tokens gets none, because tokens would cross it in the clear.
- helm template, and so Argo CD, can't see whether the cluster exists: even the lookup of a list is empty there. The ingress then stays, so
  that a running cluster doesn't lose it. The CRD refuses a new cluster that needs tokens, and names the choices.
*/}}
{{- define "kvorum.cluster.omitsIngress" -}}
{{- $spec := last . }}
{{- with first . }}
{{- if and (empty $spec.ingress) (.Capabilities.APIVersions.Has "kvorum.dev/v1alpha1/KVCluster") }}
  {{- $found := include "kvorum.cluster.existing" . | fromJson }}
  {{- if $found }}
    {{- if not (dig "spec" "ingress" "enabled" false $found) }}true{{ end }}
  {{- else if eq (dig "access" "mode" "Open" $spec) "Enforced" }}
    {{- if lookup "kvorum.dev/v1alpha1" "KVCluster" (include "kvorum.cluster.namespace" .) "" }}true{{ end }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Not empty if the cluster comes with the user app. */}}
{{- define "kvorum.cluster.hasUser" -}}
{{- if and .Values.cluster.enabled (ne (toString .Values.cluster.user) "false") }}
  {{- if ne (dig "access" "mode" "Open" (include "kvorum.cluster.spec" . | fromYaml)) "Open" }}true{{ end }}
{{- end }}
{{- end }}

{{/*
helm test --logs looks for the test's pod in the release's namespace, and fails if it isn't there. But a pod that needs the cluster's CAs or
a token has to be in the cluster's.
*/}}
{{- define "kvorum.test.namespace" -}}
{{- $tls := ne (dig "tls" "nodes" "Disabled" (include "kvorum.cluster.spec" . | fromYaml)) "Disabled" }}
{{- if or $tls (include "kvorum.cluster.hasUser" .) }}{{ include "kvorum.cluster.namespace" . }}{{ else }}{{ .Release.Namespace }}{{ end }}
{{- end }}

{{/* The cluster's spec.backup as JSON, from the values under backup; empty if they name no target. */}}
{{- define "kvorum.backup.spec" -}}
{{- with .Values.backup }}
{{- if or .to .claimName }}
  {{- $url := .to | default "" | replace "$(NAMESPACE)" (include "kvorum.cluster.namespace" $) }}
  {{- $target := dict }}
  {{- range $name, $value := merge (dict "url" $url) (pick . "claimName" "secretName" "caConfigMap" "serviceAccountName" "serverSideEncryption" "kmsKeyId") }}
    {{- if $value }}{{ $_ := set $target $name $value }}{{ end }}
  {{- end }}
  {{- $spec := dict "target" $target }}
  {{- /* Backups that run at the former default stay there. */}}
  {{- if eq (include "kvorum.cluster.existing" $ | fromJson | dig "spec" "backup" "schedule" "") "0 2 * * *" }}
    {{- $_ := set $spec "schedule" "0 2 * * *" }}
  {{- end }}
  {{- range $name, $value := merge (dict "imagePullSecrets" $.Values.operator.imagePullSecrets) (pick . "schedule" "incrementSchedule" "timeZone" "keep" "keepDropped" "plain" "suspend" "image") }}
    {{- if $value }}{{ $_ := set $spec $name $value }}{{ end }}
  {{- end }}
  {{- /* A CRD takes a quantity as a whole number or as text, so 0.5 needs quotes. */}}
  {{- $resources := deepCopy (.resources | default dict) }}
  {{- range $amounts := pick $resources "requests" "limits" }}
    {{- range $name, $amount := $amounts }}{{ $_ := set $amounts $name (toJson $amount | trimAll "\"") }}{{ end }}
  {{- end }}
  {{- toJson (set $spec "resources" $resources) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "kvorum.backup.rules" -}}
{{- if include "kvorum.backup.spec" . }}
  {{- if not .Values.cluster.enabled }}
    {{- fail "\n\nbackup.to and backup.claimName are for the cluster of this chart, and cluster.enabled is false: for another cluster, set its spec.backup" }}
  {{- end }}
  {{- if and .Values.backup.to .Values.backup.claimName }}
    {{- fail "\n\nbackup.to and backup.claimName are both set: backups have one target" }}
  {{- end }}
  {{- if .Values.cluster.spec.backup }}
    {{- fail "\n\nthe values under backup become cluster.spec.backup, which is set as well: use one of them" }}
  {{- end }}
{{- end }}
{{- /* Helm would delete a CronJob that the release owns, with its user and token, and the cluster would have no backups. */}}
{{- if .Values.cluster.enabled }}
  {{- $name := print (.Values.cluster.name | trunc 45 | trimSuffix "-") "-backup" }}
  {{- $of := lookup "batch/v1" "CronJob" (include "kvorum.cluster.namespace" .) $name | dig "metadata" "annotations" dict }}
  {{- if and (eq (get $of "meta.helm.sh/release-name") .Release.Name) (ne (get $of "helm.sh/resource-policy") "keep") }}
    {{- fail (printf "\n\nthis upgrade would delete CronJob %s: see docs/operate/upgrading-older-kubernetes.md" $name) }}
  {{- end }}
{{- end }}
{{- /* Helm 3 lets the API server drop a field that the CRD lacks, and never sends it again. */}}
{{- if and .Values.cluster.enabled (not .Values.crd.install) }}
  {{- range $field, $value := pick (include "kvorum.cluster.spec" . | fromYaml) "backup" "restoreFrom" }}
    {{- range (lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "kvclusters.kvorum.dev" | dig "spec" "versions" list) }}
      {{- $known := dig "schema" "openAPIV3Schema" "properties" "spec" "properties" $field "properties" dict . }}
      {{- range $member, $_ := $value }}
        {{- if not (hasKey $known $member) }}
          {{- fail (printf "\n\nthe installed CRD of KVCluster has no spec.%s.%s, and crd.install is false: apply manifests/00-*.yaml first" $field $member) }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

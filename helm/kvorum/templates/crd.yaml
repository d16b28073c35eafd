{{- /*
This is a template so that helm upgrade upgrades the CRD: Helm never changes a CRD that it has installed from crds/. An uninstall keeps
it, since its deletion would delete all KVCluster resources.
*/ -}}
{{- if .Values.crd.install }}
{{- range list "crd" "keyspace-crd" "restore-crd" "standby-crd" "user-crd" }}
{{- $crd := $.Files.Get (printf "files/%s.yaml" .) | fromYaml }}
{{- $_ := set $crd.metadata "annotations" (merge (dict "helm.sh/resource-policy" "keep") ($.Values.commonAnnotations | default dict)) }}
{{- $_ := set $crd.metadata "labels" (include "kvorum.release" $ | fromYaml) }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}

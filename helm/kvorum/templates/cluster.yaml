{{- if .Values.cluster.enabled }}
apiVersion: kvorum.dev/v1alpha1
kind: KVCluster
metadata:
  name: {{ .Values.cluster.name }}
  namespace: {{ include "kvorum.cluster.namespace" . }}
  labels:
    {{- include "kvorum.release" . | nindent 4 }}
  annotations:
    {{- with .Values.commonAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    # Helm never deletes the cluster, since its nodes and perhaps its data would be deleted with it: use kubectl delete.
    helm.sh/resource-policy: keep
    {{- if include "kvorum.cluster.isClosed" . }}
    kvorum.dev/closed-by-chart: "true"
    {{- end }}
spec:
  {{- include "kvorum.cluster.spec" . | nindent 2 }}
{{- end }}

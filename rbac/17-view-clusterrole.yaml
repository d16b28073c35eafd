# Kubernetes aggregates these rules into its own roles: users who may view or edit a namespace may do the same with its clusters.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kvorum-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    app.kubernetes.io/name: kvorum-operator
rules:
- apiGroups: [kvorum.dev]
  resources: [kvclusters, kvkeyspaces, kvrestores, kvstandbys, kvusers]
  verbs: [get, list, watch]

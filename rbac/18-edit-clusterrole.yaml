apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kvorum-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    app.kubernetes.io/name: kvorum-operator
rules:
# A KVUser can be an administrator of its cluster. Kubernetes' roles edit and admin are that already: they read the nodes' key in its Secret,
# and run commands in their pods. Give the right to write KVUsers to nobody else. A KVRestore can replace all data of a cluster.
- apiGroups: [kvorum.dev]
  resources: [kvclusters, kvkeyspaces, kvrestores, kvstandbys, kvusers]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
# For kubectl scale.
- apiGroups: [kvorum.dev]
  resources: [kvclusters/scale]
  verbs: [get, update, patch]

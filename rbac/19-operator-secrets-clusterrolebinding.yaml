# Binds the role in all namespaces. For some namespaces only, create a RoleBinding of this role in each instead of applying this file.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: kvorum-operator-secrets
  labels:
    app.kubernetes.io/name: kvorum-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: kvorum-operator-secrets
subjects:
- kind: ServiceAccount
  name: kvorum-operator
  namespace: kvorum-system

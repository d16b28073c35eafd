apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kvorum-operator
  labels:
    {{- include "kvorum.operator" . | nindent 4 }}
    {{- include "kvorum.release" . | nindent 4 }}
  {{- include "kvorum.annotations" (list $ dict) }}
rules:
# The operator reconciles clusters, keyspaces, users, restores and standbys. It writes only their status, and the finalizers that drop
# keyspaces and revoke tokens.
- apiGroups: [kvorum.dev]
  resources: [kvclusters, kvrestores, kvstandbys]
  verbs: [get, list, watch]
- apiGroups: [kvorum.dev]
  resources: [kvkeyspaces, kvusers]
  verbs: [get, list, watch, patch]
- apiGroups: [kvorum.dev]
  resources: [kvclusters/status, kvkeyspaces/status, kvrestores/status, kvstandbys/status, kvusers/status]
  verbs: [get, patch, update]
# Needed for owner references to a cluster where the API server checks them.
- apiGroups: [kvorum.dev]
  resources: [kvclusters/finalizers]
  verbs: [update]
# The StatefulSet creates pods; the operator deletes those that have to be replaced.
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, delete]
# The StatefulSet creates volume claims; the operator expands them, and deletes those of removed nodes if the spec says so.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, patch, delete]
# The bootstrap record, which forms a cluster: created once; its annotations are the operator's journal. And the CAs that clients trust.
# Where the API server checks owner references, as on OpenShift, a change of their owner needs delete.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, create, patch, delete]
- apiGroups: [""]
  resources: [serviceaccounts]
  verbs: [get, create, patch]
# The Service of the admin port is deleted when the spec no longer has it.
- apiGroups: [""]
  resources: [services]
  verbs: [get, create, patch, delete]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, create, patch]
# An Ingress is deleted when the spec disables it.
- apiGroups: [networking.k8s.io]
  resources: [ingresses]
  verbs: [get, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, create, patch]
# An HTTPRoute and a PodMonitor, if their CRDs are installed; they are deleted when the spec disables them.
- apiGroups: [gateway.networking.k8s.io]
  resources: [httproutes]
  verbs: [get, create, patch, delete]
- apiGroups: [monitoring.coreos.com]
  resources: [podmonitors]
  verbs: [get, create, patch, delete]
# The CronJob and the user of spec.backup; they are deleted with that field.
- apiGroups: [batch]
  resources: [cronjobs]
  verbs: [get, create, patch, delete]
- apiGroups: [kvorum.dev]
  resources: [kvusers]
  verbs: [create, delete]
# The KVRestore of spec.restoreFrom; one that has failed is replaced.
- apiGroups: [kvorum.dev]
  resources: [kvrestores]
  verbs: [create, delete]
# Jobs say how a backup has ended. One that can't start is deleted when the spec changes, or it would block the next. Each KVRestore and each
# KVStandby gets one.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, create, delete]
# Nodes may read their own namespace by Kubernetes' role "view". The operator may bind this role only.
- apiGroups: [rbac.authorization.k8s.io]
  resources: [rolebindings]
  verbs: [get, create, patch]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [clusterroles]
  resourceNames: [view]
  verbs: [bind]
# The operator writes Events, and reads why pods couldn't be created: only Events name a full quota or a missing priority class.
- apiGroups: [""]
  resources: [events]
  verbs: [create, list]

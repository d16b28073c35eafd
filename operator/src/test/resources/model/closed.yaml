apiVersion: kvorum.dev/v1alpha1
kind: KVCluster
metadata:
  name: kv
  namespace: shop
  uid: 0f6f5c2e-0000-4000-8000-000000000004
spec:
  storage:
    size: 10Gi
  ingress:
    enabled: true
  httpRoute:
    enabled: true
    gateway: shared
  tls:
    nodes: Required
    clients: Required
  access:
    mode: Enforced

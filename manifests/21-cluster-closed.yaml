# A cluster whose nodes prove themselves to each other, and whose clients need a token. The operator issues and renews the certificate.
apiVersion: kvorum.dev/v1alpha1
kind: KVCluster
metadata:
  name: demo
spec:
  replicas: 3
  shards: 4
  storage:
    size: 1Gi
    # Makes the example work on any Kubernetes: volumes that are folders of a machine belong to root and ignore fsGroup. If the
    # StorageClass supports fsGroup, leave it out; then no container runs as root.
    chown: true
  ingress:
    enabled: true
    # For a trial only: tokens cross the ingress in the clear. For real use, replace this line by a host and a tlsSecretName.
    plain: true
  tls:
    nodes: Required
  access:
    mode: Enforced
---
# The operator writes this user's token into the Secret demo-user-app.
apiVersion: kvorum.dev/v1alpha1
kind: KVUser
metadata:
  name: app
spec:
  cluster: demo
  grants:
  - keyspace: default
    may: [read, write]

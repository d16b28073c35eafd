# Keeps a standby of the keyspace "default" of the cluster "demo" in a second cluster "demo-b": docs/operate/kubernetes-standby.md.
apiVersion: kvorum.dev/v1alpha1
kind: KVStandby
metadata:
  name: to-demo-b
spec:
  cluster: demo-b
  keyspace: default
  source:
    cluster: demo
  serviceName: demo-default

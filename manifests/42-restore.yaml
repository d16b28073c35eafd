# Fills the cluster "demo" from a backup in its spec.backup.target, once. Put your backup's id here: docs/operate/kubernetes-restore.md.
apiVersion: kvorum.dev/v1alpha1
kind: KVRestore
metadata:
  name: demo
spec:
  cluster: demo
  backup: 20261229T020000Z-5f0c

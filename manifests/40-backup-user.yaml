# The user of backups and restores for the cluster of 21-cluster-closed.yaml. Its token reads the keys of all keyspaces.
apiVersion: kvorum.dev/v1alpha1
kind: KVUser
metadata:
  name: backup
spec:
  cluster: demo
  admin: all

# The cluster of 21-cluster-closed.yaml with a backup each night. It needs the Secret demo-backup with the variables for S3:
# docs/operate/kubernetes-backup.md.
apiVersion: kvorum.dev/v1alpha1
kind: KVCluster
metadata:
  name: demo
spec:
  replicas: 3
  shards: 4
  storage:
    size: 1Gi
    chown: true
  ingress:
    enabled: true
    # For a trial only: tokens cross the ingress in the clear. For real use, replace this line by a host and a tlsSecretName.
    plain: true
  tls:
    nodes: Required
  access:
    mode: Enforced
  backup:
    schedule: "0 4 * * *"
    keep: 14
    target:
      url: s3://backups/demo
      secretName: demo-backup

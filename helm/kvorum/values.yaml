# Replaces docker.io at the start of all images, also in the cluster below, as registry.example.com/mirror.
imageRegistry: ""
# For all objects of the chart, and those that the operator creates for the cluster below. Pods have their own settings.
commonLabels: {}
commonAnnotations: {}

# The operator. Install it once for a Kubernetes cluster: its names are fixed.
operator:
  # One replica leads, the others are standbys.
  replicas: 2
  image:
    repository: docker.io/kvorum/operator
    # Default: the chart's appVersion.
    tag: ""
    pullPolicy: IfNotPresent
  # Names of Secrets.
  imagePullSecrets: []
  # The namespaces whose clusters the operator manages, and the only ones in which it has rights; they must exist. None: all namespaces. Then
  # its token is as powerful as cluster-admin's, since it writes StatefulSets everywhere: better list them, as in [shop, orders].
  namespaces: []
  # Lets the operator get, create and patch Secrets by name, in the namespaces that it manages. TLS and KVUsers need that.
  secrets: true
  # FINE also logs which nodes don't answer.
  logLevel: INFO
  # A quarter of the memory limit is the heap.
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      memory: 256Mi
  # Fields of the pods' security context. Without runAsUser they run as 65532, or as a user that the platform assigns.
  securityContext: {}
  # More environment variables, as in [{name: TZ, value: UTC}].
  env: []
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  # Creates a PodMonitor, by which a Prometheus operator collects /metrics; its CRD must be installed.
  podMonitor:
    enabled: false
    interval: 30s
    # Labels by which a Prometheus selects the PodMonitor.
    labels: {}

# Creates a PrometheusRule with the alerts of files/alerts.yaml; the CRD of the Prometheus operator must be installed.
alerts:
  enabled: false
  # Default: the release's. It must exist.
  namespace: ""
  # Labels by which a Prometheus selects the PrometheusRule. That of kube-prometheus-stack wants "release" with the name of its own release.
  labels: {}

# Creates a ConfigMap with files/dashboard.json, which the sidecar of Grafana's chart loads.
dashboard:
  enabled: false
  # Default: the release's. It must exist.
  namespace: ""
  # Labels by which the sidecar selects the ConfigMap.
  labels:
    grafana_dashboard: "1"
  # For a sidecar that takes the folder from one, as in {grafana_folder: Databases}.
  annotations: {}

crd:
  # If false, apply manifests/00-*.yaml yourself, also before each upgrade.
  install: true

# An optional first cluster. Any number of others can be applied as KVCluster resources, at any time and in any namespace.
cluster:
  # Needs the CRD: install the chart without the cluster, and enable it by an upgrade. Helm never deletes it; use kubectl delete kv.
  enabled: false
  name: demo
  # Default: the release's. A namespace that enforces the Pod Security level "restricted" refuses pods with storage.chown.
  namespace: ""
  # A cluster that the chart creates gets tls.nodes: Required and access.mode: Enforced unless its spec says otherwise, and keeps them in
  # upgrades. A cluster that exists already stays as open as it is. helm template can't see which one it is: set false there for an open one.
  closed: true
  # The KVUser NAME-app, which may read and write the keyspace default. It comes with a cluster whose access.mode isn't Open.
  # false leaves a KVUser that exists, and its token.
  user: true
  # The spec of the KVCluster; kubectl explain kv.spec describes it.
  spec:
    replicas: 3
    shards: 4
    storage:
      size: 1Gi
      # For volumes that ignore fsGroup. Otherwise set it to false; then no container runs as root.
      chown: true
    # While this is empty, a new cluster that needs tokens gets no ingress, a new open one gets one, and a cluster that exists stays as it
    # is. Set host and tlsSecretName, or for a trial plain: true, to get an ingress. enabled: false removes it.
    # helm template can't see the cluster, and so always enables the ingress: there, choose one of the three for a new cluster.
    ingress: {}

# Becomes spec.backup of the cluster above: docs/operate/kubernetes-backup.md. Without to or claimName there are no backups.
backup:
  # As s3://bucket/prefix.
  to: ""
  # In place of to: a PersistentVolumeClaim in the cluster's namespace.
  claimName: ""
  # Default: "0 4 * * *"; a cluster whose backups began at "0 2 * * *" keeps that. A run between 1:00 and 3:59 may be skipped or
  # repeated when clocks change.
  schedule: ""
  # As "*/5 * * * *", for keyspaces whose history keeps renewals. Default: no increments.
  incrementSchedule: ""
  # Of the schedules, as Europe/Berlin. Default: that of Kubernetes' controller manager.
  timeZone: ""
  suspend: false
  # How many verified backups stay.
  keep: 14
  # How much longer the last backup of a dropped or replaced keyspace stays, as 30d. Default: for ever.
  keepDropped: ""
  # A Secret with the variables for S3, and KV_BACKUP_KEY to encrypt, in the cluster's namespace.
  secretName: ""
  # true: write backups without KV_BACKUP_KEY although the newest one is encrypted. It needs a backup image of 0.8.0 or later.
  plain: false
  # For a store with a private CA: a ConfigMap that has it as ca.crt, in the cluster's namespace.
  caConfigMap: ""
  # In place of access keys in the Secret: an account with an IAM role, by IRSA or EKS Pod Identity.
  serviceAccountName: ""
  # For a bucket whose policy demands it: AES256, aws:kms or aws:kms:dsse.
  serverSideEncryption: ""
  # For aws:kms and aws:kms:dsse: the id, alias or ARN of the key. Default: the store's own key.
  kmsKeyId: ""
  # Default: docker.io/kvorum/backup with the operator's version.
  image: ""
  resources:
    requests:
      cpu: 250m
      memory: 256Mi
    limits:
      memory: 512Mi

# The pod of helm test, which puts, gets and deletes a key of the cluster above.
test:
  # Default: the image of the cluster's nodes.
  image: ""

---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvclusters.kvorum.dev"
spec:
  group: "kvorum.dev"
  names:
    kind: "KVCluster"
    plural: "kvclusters"
    shortNames:
    - "kv"
    singular: "kvcluster"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: "Ready"
      priority: 0
      type: "string"
    - jsonPath: ".status.nodesReady"
      name: "Nodes"
      priority: 0
      type: "string"
    - jsonPath: ".status.shardCount"
      name: "Shards"
      priority: 0
      type: "integer"
    - jsonPath: ".status.leaderSpread"
      name: "Leader spread"
      priority: 0
      type: "string"
    - jsonPath: ".status.survives.failure"
      name: "Survives"
      priority: 0
      type: "string"
    - jsonPath: ".status.version"
      name: "Version"
      priority: 0
      type: "string"
    - jsonPath: ".status.backup.lastVerifiedTime"
      name: "Backup"
      priority: 0
      type: "date"
    - jsonPath: ".status.backup.newestPointTime"
      name: "Restore point"
      priority: 1
      type: "date"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      priority: 0
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            description: "The desired state of the cluster."
            properties:
              access:
                description: "Whether requests need a token and a right."
                properties:
                  mode:
                    default: "Open"
                    description: "Open: everybody may do everything. Observe: the\
                      \ same, and nodes count what Enforced would refuse. Enforced:\
                      \ a request needs the token of a user who has the right; it\
                      \ needs tls.nodes: Required."
                    enum:
                    - "Enforced"
                    - "Observe"
                    - "Open"
                    type: "string"
                type: "object"
              admin:
                description: "The clients that the NetworkPolicy lets reach the nodes'\
                  \ admin port."
                properties:
                  namespaces:
                    description: "The namespaces whose pods with the label kvorum.dev/admin:\
                      \ \"true\" may reach the port; [] for none. Without: pods with\
                      \ this label of any namespace. The nodes, the operator and kubelet\
                      \ always may."
                    items:
                      maxLength: 63
                      type: "string"
                    maxItems: 64
                    type: "array"
                  service:
                    description: "A Service NAME-admin for the TLS admin port 9443,\
                      \ as for the copier of a standby elsewhere. The NetworkPolicy\
                      \ then admits everybody to that port."
                    properties:
                      annotations:
                        additionalProperties:
                          type: "string"
                        description: "Added to the Service."
                        type: "object"
                      labels:
                        additionalProperties:
                          type: "string"
                        description: "Added to the Service."
                        type: "object"
                      loadBalancerSourceRanges:
                        description: "The networks that the load balancer admits,\
                          \ as 10.0.0.0/8."
                        items:
                          type: "string"
                        type: "array"
                      type:
                        description: "Without: ClusterIP. The others let clients in\
                          \ from outside."
                        enum:
                        - "ClusterIP"
                        - "LoadBalancer"
                        - "NodePort"
                        type: "string"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "service.loadBalancerSourceRanges needs service.type:\
                        \ LoadBalancer"
                      rule: "!has(self.loadBalancerSourceRanges) || (has(self.type)\
                        \ && self.type == 'LoadBalancer')"
                type: "object"
                x-kubernetes-validations:
                - message: "admin.namespaces must be names of namespaces, as monitoring"
                  rule: "!has(self.namespaces) || self.namespaces.all(name, name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))"
              allowInterruption:
                default: false
                description: "Let a roll stop a node although shards are away meanwhile.\
                  \ It is needed with replicationFactor 1, where no stop goes unseen."
                type: "boolean"
              backup:
                description: "Scheduled backups of all keyspaces."
                properties:
                  image:
                    description: "The image of backups and restores. Without: docker.io/kvorum/backup\
                      \ with the operator's version."
                    type: "string"
                  imagePullSecrets:
                    description: "Names of Secrets, in addition to pod.imagePullSecrets."
                    items:
                      type: "string"
                    type: "array"
                  incrementSchedule:
                    description: "The schedule of incremental backups, as */5 * *\
                      \ * *. They have the keyspaces whose historyKeeps is renewals\
                      \ or values. Without: none."
                    maxLength: 256
                    minLength: 1
                    type: "string"
                  keep:
                    default: 14
                    description: "How many verified backups stay."
                    format: "int32"
                    maximum: 2147483647
                    minimum: -2147483648
                    type: "integer"
                  keepDropped:
                    description: "The last backup of a dropped or replaced keyspace\
                      \ is deleted once it is this much older than all kept backups,\
                      \ as 30d. Without: never."
                    maxLength: 5
                    type: "string"
                  plain:
                    description: "True: write backups without KV_BACKUP_KEY although\
                      \ the newest one is encrypted. Needs a backup image from 0.8.0\
                      \ on. Without: the Jobs fail in that case."
                    type: "boolean"
                  resources:
                    description: "CPU and memory of a backup or restore. Without:\
                      \ requests of 250m and 256Mi, and a limit of 512Mi."
                    properties:
                      claims:
                        items:
                          properties:
                            name:
                              type: "string"
                            request:
                              type: "string"
                          type: "object"
                        type: "array"
                      limits:
                        additionalProperties:
                          anyOf:
                          - type: "integer"
                          - type: "string"
                          minimum: 0
                          pattern: "^[+]?[.]?[0-9]{1,32}([.][0-9]{0,32})?([^0-9].{0,3})?$"
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                          - message: "each amount must be a quantity of 0 or more,\
                              \ as 500m, 512Mi or 2G"
                            rule: "isQuantity(string(self))"
                        maxProperties: 12
                        type: "object"
                      requests:
                        additionalProperties:
                          anyOf:
                          - type: "integer"
                          - type: "string"
                          minimum: 0
                          pattern: "^[+]?[.]?[0-9]{1,32}([.][0-9]{0,32})?([^0-9].{0,3})?$"
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                          - message: "each amount must be a quantity of 0 or more,\
                              \ as 500m, 512Mi or 2G"
                            rule: "isQuantity(string(self))"
                        maxProperties: 12
                        type: "object"
                    type: "object"
                  schedule:
                    default: "0 4 * * *"
                    description: "In the format of a CronJob."
                    maxLength: 256
                    minLength: 1
                    type: "string"
                  suspend:
                    default: false
                    description: "No scheduled backup or increment starts while this\
                      \ is true."
                    type: "boolean"
                  target:
                    description: "Where the backups are stored."
                    properties:
                      caConfigMap:
                        description: "For a store with a private CA: a ConfigMap that\
                          \ has it as ca.crt."
                        maxLength: 253
                        pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                        type: "string"
                      claimName:
                        description: "In place of url: a PersistentVolumeClaim in\
                          \ this namespace, whose folder backups has them. The operator\
                          \ never creates or deletes it."
                        maxLength: 253
                        pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                        type: "string"
                      kmsKeyId:
                        description: "For aws:kms and aws:kms:dsse: the id, alias\
                          \ or ARN of the key. Without: the store's own key."
                        maxLength: 2048
                        pattern: "^[-A-Za-z0-9:/_.]+$"
                        type: "string"
                      secretName:
                        description: "A Secret whose keys become environment variables:\
                          \ those for S3, such as AWS_ACCESS_KEY_ID, and KV_BACKUP_KEY\
                          \ for encryption."
                        maxLength: 253
                        pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                        type: "string"
                      serverSideEncryption:
                        description: "The encryption that each upload asks the store\
                          \ for: AES256, aws:kms or aws:kms:dsse. Without: the bucket's\
                          \ default."
                        maxLength: 12
                        pattern: "^(AES256|aws:kms|aws:kms:dsse)$"
                        type: "string"
                      serviceAccountName:
                        description: "In place of access keys: a ServiceAccount with\
                          \ an IAM role, by IRSA or EKS Pod Identity."
                        maxLength: 253
                        pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                        type: "string"
                      url:
                        description: "A bucket that exists, as s3://bucket/prefix."
                        maxLength: 1024
                        type: "string"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "backups need either a url, as s3://bucket/prefix,\
                        \ or a claimName"
                      rule: "has(self.url) != has(self.claimName)"
                    - message: "url must be like s3://bucket/prefix; for a volume,\
                        \ set claimName instead"
                      rule: "!has(self.url) || self.url.matches('^s3://.+')"
                    - message: "serverSideEncryption is for a bucket, and needs a\
                        \ url"
                      rule: "!has(self.serverSideEncryption) || has(self.url)"
                    - message: "kmsKeyId needs serverSideEncryption aws:kms or aws:kms:dsse"
                      rule: "!has(self.kmsKeyId) || has(self.serverSideEncryption)\
                        \ && self.serverSideEncryption != 'AES256'"
                  timeZone:
                    description: "Of the schedules, as Europe/Berlin. Without: that\
                      \ of Kubernetes' controller manager. A run between 1:00 and\
                      \ 3:59 may be skipped or repeated when clocks change."
                    maxLength: 64
                    minLength: 1
                    type: "string"
                required:
                - "target"
                type: "object"
                x-kubernetes-validations:
                - message: "backup.keep must be at least 1: it counts the verified\
                    \ backups that stay"
                  rule: "self.keep >= 1"
                - message: "backup.keepDropped must be whole hours or days, as 30d"
                  rule: "!has(self.keepDropped) || self.keepDropped.matches('^[0-9]{1,4}[hd]$')"
              commonAnnotations:
                additionalProperties:
                  type: "string"
                description: "Annotations of the cluster's objects. Nodes get pod.annotations\
                  \ instead."
                maxProperties: 32
                type: "object"
              commonLabels:
                additionalProperties:
                  maxLength: 63
                  type: "string"
                description: "Labels of the cluster's objects. Nodes get pod.labels\
                  \ instead."
                maxProperties: 32
                type: "object"
              config:
                additionalProperties:
                  maxLength: 512
                  type: "string"
                description: "Settings of kvorum.yaml by their names there."
                maxProperties: 32
                type: "object"
              engine:
                default: "rocksdb"
                description: "How shards are stored. It can't be changed."
                enum:
                - "leveldb"
                - "lmdb"
                - "memory"
                - "rocksdb"
                type: "string"
              hibernate:
                default: false
                description: "Stop all nodes and keep their data; false starts them\
                  \ again."
                type: "boolean"
              httpRoute:
                description: "An HTTPRoute to the clients' Service."
                properties:
                  enabled:
                    default: false
                    description: "Whether to create an HTTPRoute."
                    type: "boolean"
                  gateway:
                    description: "The Gateway's name."
                    type: "string"
                  gatewayNamespace:
                    description: "The Gateway's namespace; without: the cluster's."
                    type: "string"
                  hostnames:
                    description: "Without: any host."
                    items:
                      maxLength: 253
                      type: "string"
                    maxItems: 16
                    type: "array"
                  path:
                    default: "/"
                    description: "A prefix, passed on to the nodes. They serve /kv\
                      \ and /watch, so /kv cuts off watches."
                    type: "string"
                  sectionName:
                    description: "One listener of the Gateway; without: all that fit."
                    type: "string"
                  timeouts:
                    description: "Give requests 65 s, and watches no limit. Not every\
                      \ Gateway supports that. Without: a new route has timeouts,\
                      \ and an existing one stays as it is."
                    type: "boolean"
                type: "object"
                x-kubernetes-validations:
                - message: "httpRoute.gateway must name the Gateway that the route\
                    \ is attached to"
                  rule: "!self.enabled || has(self.gateway)"
                - message: "httpRoute.path must begin with /"
                  rule: "!has(self.path) || self.path.startsWith('/')"
                - message: "httpRoute.hostnames must be names of lower-case letters,\
                    \ digits, dashes and dots, as kv.example.com or *.example.com"
                  rule: "!has(self.hostnames) || self.hostnames.all(host, host.matches('^([*][.])?[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))"
              image:
                default: "docker.io/kvorum/kvnode:0.8.0"
                description: "The nodes' image. Another one is rolled out node by\
                  \ node."
                type: "string"
              imageRegistry:
                description: "Replaces docker.io at the start of the images of nodes\
                  \ and Jobs, as registry.example.com/mirror."
                maxLength: 253
                type: "string"
              ingress:
                description: "An Ingress to the clients' Service."
                properties:
                  annotations:
                    additionalProperties:
                      type: "string"
                    description: "Added to the Ingress. Unless they say otherwise,\
                      \ it has nginx.ingress.kubernetes.io/proxy-next-upstream: off."
                    type: "object"
                  className:
                    description: "IngressClass; without: the default one."
                    type: "string"
                  enabled:
                    default: false
                    description: "Whether to create an Ingress."
                    type: "boolean"
                  host:
                    description: "Without: any host."
                    maxLength: 253
                    type: "string"
                  path:
                    default: "/"
                    description: "A prefix, passed on to the nodes. They serve /kv\
                      \ and /watch, so /kv cuts off watches."
                    type: "string"
                  plain:
                    description: "True: accept that the Ingress has no certificate\
                      \ although requests carry tokens, as for a trial, or behind\
                      \ a load balancer that ends TLS."
                    type: "boolean"
                  tlsSecretName:
                    description: "The Secret with certificate and key for host."
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "ingress.path must begin with /"
                  rule: "!has(self.path) || self.path.startsWith('/')"
                - message: "ingress.host must be a name of lower-case letters, digits,\
                    \ dashes and dots, as kv.example.com or *.example.com, without\
                    \ http:// or a port"
                  rule: "!has(self.host) || self.host == '' || (self.host.matches('^([*][.])?[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')\
                    \ && !self.host.matches('^[0-9.]+$'))"
              leaderZones:
                description: "Leaders stay on Kubernetes nodes with one of these values\
                  \ of topology.kubernetes.io/zone, or with one of these names."
                items:
                  maxLength: 253
                  minLength: 1
                  type: "string"
                maxItems: 16
                type: "array"
              metrics:
                description: "The collection of metrics."
                properties:
                  interval:
                    default: "30s"
                    description: "How often Prometheus scrapes the nodes."
                    maxLength: 32
                    type: "string"
                  labels:
                    additionalProperties:
                      type: "string"
                    description: "Labels of the PodMonitor, by which a Prometheus\
                      \ selects it."
                    type: "object"
                  podMonitor:
                    default: true
                    description: "Make a PodMonitor where its CRD exists."
                    type: "boolean"
                type: "object"
                x-kubernetes-validations:
                - message: "metrics.interval must be a duration with its unit, as\
                    \ 30s or 1m"
                  rule: "!has(self.interval) || (self.interval != '' && self.interval.matches('^([0-9]+y)?([0-9]+w)?([0-9]+d)?([0-9]+h)?([0-9]+m)?([0-9]+s)?([0-9]+ms)?$|^([0-9]{1,9}([.][0-9]{1,9})?(ns|us|µ\
                    s|ms|s|m|h))+$'))"
              pause:
                default: false
                description: "The operator takes no step while this is true."
                type: "boolean"
              pod:
                description: "Additions to the pods of nodes and, but for labels and\
                  \ annotations, of Jobs."
                properties:
                  affinity:
                    description: "As in a pod of Kubernetes."
                    properties:
                      nodeAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                preference:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                  type: "object"
                                weight:
                                  format: "int32"
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: "integer"
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            properties:
                              nodeSelectorTerms:
                                items:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                  type: "object"
                                type: "array"
                            type: "object"
                        type: "object"
                      podAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      type: "string"
                                  type: "object"
                                weight:
                                  format: "int32"
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: "integer"
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      type: "object"
                                  type: "object"
                                matchLabelKeys:
                                  items:
                                    type: "string"
                                  type: "array"
                                mismatchLabelKeys:
                                  items:
                                    type: "string"
                                  type: "array"
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      type: "object"
                                  type: "object"
                                namespaces:
                                  items:
                                    type: "string"
                                  type: "array"
                                topologyKey:
                                  type: "string"
                              type: "object"
                            type: "array"
                        type: "object"
                      podAntiAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    matchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    mismatchLabelKeys:
                                      items:
                                        type: "string"
                                      type: "array"
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: "string"
                                              operator:
                                                type: "string"
                                              values:
                                                items:
                                                  type: "string"
                                                type: "array"
                                            type: "object"
                                          type: "array"
                                        matchLabels:
                                          additionalProperties:
                                            type: "string"
                                          type: "object"
                                      type: "object"
                                    namespaces:
                                      items:
                                        type: "string"
                                      type: "array"
                                    topologyKey:
                                      type: "string"
                                  type: "object"
                                weight:
                                  format: "int32"
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: "integer"
                              type: "object"
                            type: "array"
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      type: "object"
                                  type: "object"
                                matchLabelKeys:
                                  items:
                                    type: "string"
                                  type: "array"
                                mismatchLabelKeys:
                                  items:
                                    type: "string"
                                  type: "array"
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: "string"
                                          operator:
                                            type: "string"
                                          values:
                                            items:
                                              type: "string"
                                            type: "array"
                                        type: "object"
                                      type: "array"
                                    matchLabels:
                                      additionalProperties:
                                        type: "string"
                                      type: "object"
                                  type: "object"
                                namespaces:
                                  items:
                                    type: "string"
                                  type: "array"
                                topologyKey:
                                  type: "string"
                              type: "object"
                            type: "array"
                        type: "object"
                    type: "object"
                  annotations:
                    additionalProperties:
                      type: "string"
                    description: "Added to the pods."
                    type: "object"
                  env:
                    description: "More environment variables. Of those that begin\
                      \ with KVORUM_, only KVORUM_JAVA_OPTS."
                    items:
                      properties:
                        name:
                          maxLength: 128
                          minLength: 1
                          type: "string"
                        value:
                          type: "string"
                        valueFrom:
                          properties:
                            configMapKeyRef:
                              properties:
                                key:
                                  type: "string"
                                name:
                                  type: "string"
                                optional:
                                  type: "boolean"
                              type: "object"
                            fieldRef:
                              properties:
                                apiVersion:
                                  type: "string"
                                fieldPath:
                                  type: "string"
                              type: "object"
                            fileKeyRef:
                              properties:
                                key:
                                  type: "string"
                                optional:
                                  type: "boolean"
                                path:
                                  type: "string"
                                volumeName:
                                  type: "string"
                              type: "object"
                            resourceFieldRef:
                              properties:
                                containerName:
                                  type: "string"
                                divisor:
                                  anyOf:
                                  - type: "integer"
                                  - type: "string"
                                  minimum: 0
                                  pattern: "^[+]?([0-9]{1,32}([.][0-9]{0,32})?|[.][0-9]{1,32})([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$"
                                  x-kubernetes-int-or-string: true
                                resource:
                                  type: "string"
                              type: "object"
                            secretKeyRef:
                              properties:
                                key:
                                  type: "string"
                                name:
                                  type: "string"
                                optional:
                                  type: "boolean"
                              type: "object"
                          type: "object"
                      required:
                      - "name"
                      type: "object"
                      x-kubernetes-validations:
                      - message: "a variable of pod.env has either value or valueFrom"
                        rule: "!has(self.value) || !has(self.valueFrom)"
                    maxItems: 64
                    type: "array"
                  imagePullPolicy:
                    description: "Without: Kubernetes' default for the image's tag."
                    enum:
                    - "Always"
                    - "IfNotPresent"
                    - "Never"
                    type: "string"
                  imagePullSecrets:
                    description: "As in a pod of Kubernetes."
                    items:
                      type: "string"
                    type: "array"
                  labels:
                    additionalProperties:
                      type: "string"
                    description: "Added to the pods."
                    type: "object"
                  nodeSelector:
                    additionalProperties:
                      type: "string"
                    description: "As in a pod of Kubernetes."
                    type: "object"
                  platformIds:
                    description: "Set no user, group or fsGroup but those of securityContext,\
                      \ so that the platform assigns them, as OpenShift does."
                    type: "boolean"
                  priorityClassName:
                    description: "As in a pod of Kubernetes."
                    type: "string"
                  securityContext:
                    description: "Fields that replace those of the default security\
                      \ context. runAsUser is 65532 unless given, runAsGroup follows\
                      \ runAsUser, and fsGroup follows runAsGroup."
                    properties:
                      appArmorProfile:
                        properties:
                          localhostProfile:
                            type: "string"
                          type:
                            type: "string"
                        type: "object"
                      fsGroup:
                        format: "int64"
                        type: "integer"
                      fsGroupChangePolicy:
                        type: "string"
                      runAsGroup:
                        format: "int64"
                        type: "integer"
                      runAsNonRoot:
                        type: "boolean"
                      runAsUser:
                        format: "int64"
                        type: "integer"
                      seLinuxChangePolicy:
                        type: "string"
                      seLinuxOptions:
                        properties:
                          level:
                            type: "string"
                          role:
                            type: "string"
                          type:
                            type: "string"
                          user:
                            type: "string"
                        type: "object"
                      seccompProfile:
                        properties:
                          localhostProfile:
                            type: "string"
                          type:
                            type: "string"
                        type: "object"
                      supplementalGroups:
                        items:
                          format: "int64"
                          type: "integer"
                        type: "array"
                      supplementalGroupsPolicy:
                        type: "string"
                      sysctls:
                        items:
                          properties:
                            name:
                              type: "string"
                            value:
                              type: "string"
                          type: "object"
                        type: "array"
                      windowsOptions:
                        properties:
                          gmsaCredentialSpec:
                            type: "string"
                          gmsaCredentialSpecName:
                            type: "string"
                          hostProcess:
                            type: "boolean"
                          runAsUserName:
                            type: "string"
                        type: "object"
                    type: "object"
                  tolerations:
                    description: "As in a pod of Kubernetes."
                    items:
                      properties:
                        effect:
                          type: "string"
                        key:
                          type: "string"
                        operator:
                          type: "string"
                        tolerationSeconds:
                          format: "int64"
                          type: "integer"
                        value:
                          type: "string"
                      type: "object"
                    type: "array"
                type: "object"
                x-kubernetes-validations:
                - message: "pod.env may set no variable that begins with KVORUM_ but\
                    \ KVORUM_JAVA_OPTS: the operator sets the others, and spec.config\
                    \ has the nodes' settings"
                  rule: "!has(self.env) || self.env.all(each, !each.name.startsWith('KVORUM_')\
                    \ || each.name == 'KVORUM_JAVA_OPTS')"
                - message: "pod.env must name each variable once"
                  rule: "!has(self.env) || self.env.all(each, self.env.exists_one(other,\
                    \ other.name == each.name))"
                - message: "pod.securityContext.runAsUser must be above 0: nodes don't\
                    \ run as root"
                  rule: "!has(self.securityContext) || !has(self.securityContext.runAsUser)\
                    \ || self.securityContext.runAsUser > 0"
              replicas:
                default: 3
                description: "Nodes, each a pod with a volume. kubectl scale changes\
                  \ it."
                format: "int32"
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
              replicationFactor:
                default: 3
                description: "Replicas of each shard: odd, and at most as many as\
                  \ nodes; may be changed at any time."
                format: "int32"
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
              resources:
                description: "CPU and memory of a node. Without this field it requests\
                  \ 250m and 512Mi. With it these defaults are gone, and a request\
                  \ that isn't given equals its limit: {limits: {cpu: 2}} requests\
                  \ 2 CPUs and 1Gi. The memory limit is 1Gi unless given."
                properties:
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: "integer"
                      - type: "string"
                      minimum: 0
                      pattern: "^[+]?[.]?[0-9]{1,32}([.][0-9]{0,32})?([^0-9].{0,3})?$"
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: "each amount must be a quantity of 0 or more, as\
                          \ 500m, 512Mi or 2G"
                        rule: "isQuantity(string(self))"
                    description: "As for a container of Kubernetes."
                    maxProperties: 12
                    type: "object"
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: "integer"
                      - type: "string"
                      minimum: 0
                      pattern: "^[+]?[.]?[0-9]{1,32}([.][0-9]{0,32})?([^0-9].{0,3})?$"
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: "each amount must be a quantity of 0 or more, as\
                          \ 500m, 512Mi or 2G"
                        rule: "isQuantity(string(self))"
                    description: "As for a container of Kubernetes."
                    maxProperties: 12
                    type: "object"
                type: "object"
                x-kubernetes-validations:
                - message: "resources.requests.memory must not be over resources.limits.memory,\
                    \ which is 1Gi unless given"
                  rule: "!has(self.requests) || !('memory' in self.requests) || !isQuantity(string(self.requests['memory']))\
                    \ || (has(self.limits) && 'memory' in self.limits && !isQuantity(string(self.limits['memory'])))\
                    \ || quantity(string(self.requests['memory'])).compareTo(quantity(has(self.limits)\
                    \ && 'memory' in self.limits ? string(self.limits['memory']) :\
                    \ '1Gi')) <= 0"
                - message: "resources.requests.cpu must not be over resources.limits.cpu"
                  rule: "!has(self.requests) || !('cpu' in self.requests) || !has(self.limits)\
                    \ || !('cpu' in self.limits) || !isQuantity(string(self.requests['cpu']))\
                    \ || !isQuantity(string(self.limits['cpu'])) || quantity(string(self.requests['cpu'])).compareTo(quantity(string(self.limits['cpu'])))\
                    \ <= 0"
                - message: "resources.limits.memory must be at least 256Mi: a node\
                    \ doesn't start with less"
                  rule: "!has(self.limits) || !('memory' in self.limits) || !isQuantity(string(self.limits['memory']))\
                    \ || quantity(string(self.limits['memory'])).compareTo(quantity('256Mi'))\
                    \ >= 0"
              restoreFrom:
                description: "The backup that a new cluster begins with. It has no\
                  \ effect on a cluster that exists."
                properties:
                  backup:
                    default: "latest"
                    description: "The id of a backup or an increment, or latest for\
                      \ the newest verified one."
                    maxLength: 32
                    type: "string"
                  before:
                    description: "For latest: the last one before a time with seconds\
                      \ and zone, as 2026-12-29T14:03:00Z."
                    maxLength: 32
                    type: "string"
                  clusterId:
                    description: "For latest, if several clusters have backups there:\
                      \ the id of the one that has made it, or its first eight digits."
                    maxLength: 36
                    minLength: 8
                    pattern: "^[0-9a-f][-0-9a-f]*$"
                    type: "string"
                  salvage:
                    description: "Set this if backup was salvaged from one of several\
                      \ volumes."
                    properties:
                      incomplete:
                        description: "Restore the other keys if some shards are on\
                          \ none of the volumes."
                        type: "boolean"
                      otherBackups:
                        description: "The ids of the other volumes' backups, with\
                          \ commas. Each shard comes from the volume with its newest\
                          \ copy."
                        maxLength: 512
                        pattern: "^[0-9]{8}T[0-9]{6}Z-[0-9a-f]{4}(, ?[0-9]{8}T[0-9]{6}Z-[0-9a-f]{4})*$"
                        type: "string"
                      prefer:
                        description: "The ids of the backups that win where the volumes\
                          \ can't prove which copy of a shard is newer. A restore\
                          \ that needs this choice is refused, and names the ids."
                        items:
                          maxLength: 32
                          pattern: "^[0-9]{8}T[0-9]{6}Z-[0-9a-f]{4}$"
                          type: "string"
                        maxItems: 32
                        type: "array"
                    type: "object"
                  target:
                    description: "Where the backup is; without: spec.backup.target."
                    properties:
                      caConfigMap:
                        description: "For a store with a private CA: a ConfigMap that\
                          \ has it as ca.crt."
                        maxLength: 253
                        pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                        type: "string"
                      claimName:
                        description: "In place of url: a PersistentVolumeClaim in\
                          \ this namespace, whose folder backups has them. The operator\
                          \ never creates or deletes it."
                        maxLength: 253
                        pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                        type: "string"
                      kmsKeyId:
                        description: "For aws:kms and aws:kms:dsse: the id, alias\
                          \ or ARN of the key. Without: the store's own key."
                        maxLength: 2048
                        pattern: "^[-A-Za-z0-9:/_.]+$"
                        type: "string"
                      secretName:
                        description: "A Secret whose keys become environment variables:\
                          \ those for S3, such as AWS_ACCESS_KEY_ID, and KV_BACKUP_KEY\
                          \ for encryption."
                        maxLength: 253
                        pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                        type: "string"
                      serverSideEncryption:
                        description: "The encryption that each upload asks the store\
                          \ for: AES256, aws:kms or aws:kms:dsse. Without: the bucket's\
                          \ default."
                        maxLength: 12
                        pattern: "^(AES256|aws:kms|aws:kms:dsse)$"
                        type: "string"
                      serviceAccountName:
                        description: "In place of access keys: a ServiceAccount with\
                          \ an IAM role, by IRSA or EKS Pod Identity."
                        maxLength: 253
                        pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                        type: "string"
                      url:
                        description: "A bucket that exists, as s3://bucket/prefix."
                        maxLength: 1024
                        type: "string"
                    type: "object"
                    x-kubernetes-validations:
                    - message: "backups need either a url, as s3://bucket/prefix,\
                        \ or a claimName"
                      rule: "has(self.url) != has(self.claimName)"
                    - message: "url must be like s3://bucket/prefix; for a volume,\
                        \ set claimName instead"
                      rule: "!has(self.url) || self.url.matches('^s3://.+')"
                    - message: "serverSideEncryption is for a bucket, and needs a\
                        \ url"
                      rule: "!has(self.serverSideEncryption) || has(self.url)"
                    - message: "kmsKeyId needs serverSideEncryption aws:kms or aws:kms:dsse"
                      rule: "!has(self.kmsKeyId) || has(self.serverSideEncryption)\
                        \ && self.serverSideEncryption != 'AES256'"
                type: "object"
                x-kubernetes-validations:
                - message: "restoreFrom.backup must be latest or the id of a backup,\
                    \ as 20261229T020000Z-5f0c"
                  rule: "self.backup.matches('^(latest|[0-9]{8}T[0-9]{6}Z-[0-9a-f]{4})$')"
                - message: "restoreFrom.before must be a time with seconds and zone,\
                    \ as 2026-12-29T14:03:00Z"
                  rule: "!has(self.before) || (self.before.matches('^[-0-9]{10}T[:0-9]{8}(Z|[+-](0[0-9]|1[0-4]):[0-5][0-9])$')\
                    \ && int(timestamp(self.before)) > 0)"
                - message: "restoreFrom takes either the id of a backup or a time\
                    \ in before"
                  rule: "!has(self.before) || self.backup == 'latest'"
                - message: "restoreFrom.salvage needs the id of a backup"
                  rule: "!has(self.salvage) || self.backup != 'latest'"
              service:
                description: "The clients' Service."
                properties:
                  annotations:
                    additionalProperties:
                      type: "string"
                    description: "Added to the Service."
                    type: "object"
                  labels:
                    additionalProperties:
                      type: "string"
                    description: "Added to the Service."
                    type: "object"
                  loadBalancerSourceRanges:
                    description: "The networks that the load balancer admits, as 10.0.0.0/8."
                    items:
                      type: "string"
                    type: "array"
                  type:
                    description: "Without: ClusterIP. The others let clients in from\
                      \ outside."
                    enum:
                    - "ClusterIP"
                    - "LoadBalancer"
                    - "NodePort"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "service.loadBalancerSourceRanges needs service.type: LoadBalancer"
                  rule: "!has(self.loadBalancerSourceRanges) || (has(self.type) &&\
                    \ self.type == 'LoadBalancer')"
              shards:
                default: 4
                description: "Shards of the keyspace, 1 to 256; may be changed at\
                  \ any time."
                format: "int32"
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
              storage:
                description: "The nodes' volumes."
                properties:
                  chown:
                    default: false
                    description: "Give each volume's top folder to the nodes' user\
                      \ before a node starts, by a container that may do just that,\
                      \ as root. For volumes that ignore fsGroup, as hostPath and\
                      \ some NFS do, whose nodes say that /data can't be written."
                    type: "boolean"
                  class:
                    description: "StorageClass; without: the default one."
                    type: "string"
                  retain:
                    default: "Retain"
                    description: "Retain keeps a volume when its node leaves or the\
                      \ cluster is deleted; Delete doesn't."
                    enum:
                    - "Delete"
                    - "Retain"
                    type: "string"
                  size:
                    description: "Of each node's volume, as 10Gi. It may grow, and\
                      \ go back while volumes haven't grown."
                    maxLength: 32
                    pattern: "^[+]?[.]?[0-9]{1,32}([.][0-9]{0,32})?([^0-9].{0,3})?$"
                    type: "string"
                required:
                - "size"
                type: "object"
                x-kubernetes-validations:
                - message: "storage.size must be a quantity, as 10Gi"
                  rule: "isQuantity(self.size)"
                - message: "storage.size must be above 0"
                  rule: "!isQuantity(self.size) || quantity(self.size).asApproximateFloat()\
                    \ > 0.0"
              tls:
                description: "Encryption, and the nodes' certificate."
                properties:
                  clients:
                    default: "Optional"
                    description: "Required: port 8080 answers /health only, and clients\
                      \ use 8443. No other plain port carries rows either."
                    enum:
                    - "Optional"
                    - "Required"
                    type: "string"
                  nodes:
                    default: "Disabled"
                    description: "Required: nodes talk to each other by mutual TLS\
                      \ only. Preferred: they take plain connections, too. Both open\
                      \ ports 8443 and 9443. A running cluster goes from Disabled\
                      \ over Preferred to Required, and back the same way."
                    enum:
                    - "Disabled"
                    - "Preferred"
                    - "Required"
                    type: "string"
                  secretName:
                    description: "A Secret with tls.crt, tls.key and ca.crt that somebody\
                      \ else renews, for the name NAME-peers.NAMESPACE.svc. Without:\
                      \ the operator has a CA of its own, and writes the Secret NAME-tls."
                    maxLength: 253
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "tls.clients: Required needs tls.nodes: Preferred or Required,\
                    \ which open port 8443"
                  rule: "self.clients != 'Required' || self.nodes != 'Disabled'"
                - message: "tls.secretName must be the name of a Secret in the cluster's\
                    \ namespace"
                  rule: "!has(self.secretName) || self.secretName.matches('^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$')"
              topologySpread:
                description: "How nodes are spread over what fails together."
                properties:
                  key:
                    default: "kubernetes.io/hostname"
                    description: "The label of Kubernetes nodes whose values fail\
                      \ apart."
                    type: "string"
                  required:
                    default: false
                    description: "Rather leave a pod waiting than put two where they\
                      \ fail together."
                    type: "boolean"
                  zones:
                    description: "Spread pods and the replicas of each shard over\
                      \ topology.kubernetes.io/zone, where Kubernetes nodes have that\
                      \ label. Without: as the cluster was created, and true for a\
                      \ new one."
                    type: "boolean"
                type: "object"
            required:
            - "storage"
            type: "object"
            x-kubernetes-validations:
            - message: "replicas must be 1 to 99; to stop all nodes and keep their\
                \ data set hibernate: true"
              rule: "self.replicas >= 1 && self.replicas <= 99"
            - message: "shards must be 1 to 256"
              rule: "self.shards >= 1 && self.shards <= 256"
            - message: "replicationFactor must be odd: an even number bears no more\
                \ failures than one less"
              rule: "self.replicationFactor >= 1 && self.replicationFactor % 2 ==\
                \ 1"
            - message: "replicationFactor must not be over replicas: each replica\
                \ of a shard needs a node of its own"
              rule: "self.replicationFactor <= self.replicas"
            - message: "engine can't be changed: the data is stored in its format.\
                \ Create another cluster and copy the data"
              rule: "self.engine == oldSelf.engine"
            - message: "storage.class can't be changed: the volumes are there already"
              rule: "has(self.storage.class) == has(oldSelf.storage.class) && (!has(self.storage.class)\
                \ || self.storage.class == oldSelf.storage.class)"
            - message: "config may set sync, sync-interval, request-timeout, drain-timeout,\
                \ idle-timeout, dead-after, finish-upgrade-after, sweep-interval,\
                \ block-cache, write-buffers, allowed-origins, tls-new-ca-delay, tls-old-ca-trust,\
                \ slow-request, tracing-endpoint, tracing-ratio, compare-interval,\
                \ warm-up, auto-repair, background-rate, outage-limit and upgrade-without;\
                \ the rest is the operator's"
              rule: "!has(self.config) || self.config.all(name, name in ['sync', 'sync-interval',\
                \ 'request-timeout', 'drain-timeout', 'idle-timeout', 'dead-after',\
                \ 'finish-upgrade-after', 'sweep-interval', 'block-cache', 'write-buffers',\
                \ 'allowed-origins', 'tls-new-ca-delay', 'tls-old-ca-trust', 'slow-request',\
                \ 'tracing-endpoint', 'tracing-ratio', 'compare-interval', 'warm-up',\
                \ 'auto-repair', 'background-rate', 'outage-limit', 'upgrade-without'])"
            - message: "config.upgrade-without must be ordinals with commas, in quotes,\
                \ as '1,4', and needs an image from 0.8.0 on"
              rule: "!has(self.config) || !('upgrade-without' in self.config) || (self.config['upgrade-without'].matches('^[0-9]{1,2}(,[0-9]{1,2})*$')\
                \ && !self.image.matches(':0[.][1-7][.]0(@|$)'))"
            - message: "config.auto-repair must be 'on' or 'off', in quotes"
              rule: "!has(self.config) || !('auto-repair' in self.config) || self.config['auto-repair']\
                \ in ['on', 'off']"
            - message: "config.background-rate must be auto or a size in Mi or Gi,\
                \ as 50Mi"
              rule: "!has(self.config) || !('background-rate' in self.config) || self.config['background-rate'].matches('^(auto|[1-9][0-9]{0,5}[MG]i)$')"
            - message: "config.outage-limit must be a duration from a minute to a\
                \ year, as 6h or 45d"
              rule: "!has(self.config) || !('outage-limit' in self.config) || self.config['outage-limit'].matches('^([1-9][0-9]?|[12][0-9]{2}|3[0-5][0-9]|36[0-5])d$')\
                \ || (self.config['outage-limit'].matches('^([0-9]{1,9}([.][0-9]{1,9})?(ns|us|µ\
                s|ms|s|m|h))+$') && duration(self.config['outage-limit']) >= duration('1m')\
                \ && duration(self.config['outage-limit']) <= duration('8760h'))"
            - message: "config.compare-interval must be off, or a duration from a\
                \ minute to a year, with its unit, as 24h"
              rule: "!has(self.config) || !('compare-interval' in self.config) ||\
                \ self.config['compare-interval'] == 'off' || (self.config['compare-interval'].matches('^([0-9]{1,9}([.][0-9]{1,9})?(ns|us|µ\
                s|ms|s|m|h))+$') && duration(self.config['compare-interval']) >= duration('1m')\
                \ && duration(self.config['compare-interval']) <= duration('8760h'))"
            - message: "config.warm-up must be auto, off, or whole seconds from 1s\
                \ to 20s"
              rule: "!has(self.config) || !('warm-up' in self.config) || self.config['warm-up']\
                \ in ['auto', 'off'] || self.config['warm-up'].matches('^([1-9]|1[0-9]|20)s$')"
            - message: "config.tracing-endpoint must be the URL of a collector, as\
                \ http://collector:4318"
              rule: "!has(self.config) || !('tracing-endpoint' in self.config) ||\
                \ self.config['tracing-endpoint'].matches('^https?://([A-Za-z0-9-]+[.]?)+(:[1-5]?[0-9]{1,4})?(/[A-Za-z0-9/._-]*)?$')"
            - message: "config.tracing-ratio must be a number from 0 to 1 in quotes,\
                \ as '0.01'"
              rule: "!has(self.config) || !('tracing-ratio' in self.config) || self.config['tracing-ratio'].matches('^(0([.][0-9]{1,9})?|1([.]0{1,9})?)$')"
            - message: "config.finish-upgrade-after must be a duration from a minute\
                \ to a year, with its unit, as 10m or 168h"
              rule: "!has(self.config) || !('finish-upgrade-after' in self.config)\
                \ || (self.config['finish-upgrade-after'].matches('^([0-9]{1,9}([.][0-9]{1,9})?(ns|us|µ\
                s|ms|s|m|h))+$') && duration(self.config['finish-upgrade-after'])\
                \ >= duration('1m') && duration(self.config['finish-upgrade-after'])\
                \ <= duration('8760h'))"
            - message: "config.sync must be always, interval or never"
              rule: "!has(self.config) || !('sync' in self.config) || self.config['sync']\
                \ in ['always', 'interval', 'never']"
            - message: "config: sync-interval, request-timeout, drain-timeout, idle-timeout,\
                \ sweep-interval, slow-request, tls-new-ca-delay, tls-old-ca-trust\
                \ and dead-after must be durations above zero and up to a day, with\
                \ their unit, as 500ms, 30s or 2m"
              rule: "!has(self.config) || ['sync-interval', 'request-timeout', 'drain-timeout',\
                \ 'idle-timeout', 'sweep-interval', 'slow-request', 'tls-new-ca-delay',\
                \ 'tls-old-ca-trust', 'dead-after'].all(name, !(name in self.config)\
                \ || (self.config[name].matches('^([0-9]{1,9}([.][0-9]{1,9})?(ns|us|µ\
                s|ms|s|m|h))+$') && duration(self.config[name]) > duration('0s') &&\
                \ duration(self.config[name]) <= duration('24h')))"
            - message: "config: block-cache and write-buffers must be sizes, as 64Mi\
                \ or 1Gi"
              rule: "!has(self.config) || ['block-cache', 'write-buffers'].all(name,\
                \ !(name in self.config) || self.config[name].matches('^[0-9]{1,9}(Ki|Mi|Gi)?$'))"
            - message: "config.allowed-origins must be a list of origins, as https://app.example,http://localhost:3000,\
                \ or * for all"
              rule: "!has(self.config) || !('allowed-origins' in self.config) || self.config['allowed-origins'].split(',').all(origin,\
                \ origin.matches('^ *([*]|https?://([A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_])?|[[][0-9A-Fa-f:.]+[]])(:[0-9]{1,5})?)\
                \ *$'))"
            - message: "tls.nodes can't go from Disabled to Required at once, as restarted\
                \ nodes wouldn't reach the others: set Preferred first"
              rule: "!has(self.tls) || self.tls.nodes != 'Required' || (has(oldSelf.tls)\
                \ && oldSelf.tls.nodes != 'Disabled')"
            - message: "tls.nodes can't go from Required to Disabled at once, as restarted\
                \ nodes wouldn't reach the others: set Preferred first"
              rule: "!has(oldSelf.tls) || oldSelf.tls.nodes != 'Required' || (has(self.tls)\
                \ && self.tls.nodes != 'Disabled')"
            - message: "access.mode: Enforced needs tls.nodes: Required, or a client\
                \ that is refused reads everything on the nodes' own port"
              rule: "!has(self.access) || self.access.mode != 'Enforced' || (has(self.tls)\
                \ && self.tls.nodes == 'Required')"
            - message: "admin.service needs access.mode: Enforced, or everybody who\
                \ reaches it is an administrator"
              rule: "!has(self.admin) || !has(self.admin.service) || (has(self.access)\
                \ && self.access.mode == 'Enforced')"
            - message: "tokens would cross the ingress in the clear: set ingress.tlsSecretName,\
                \ or ingress.enabled: false, or accept it with ingress.plain: true"
              optionalOldSelf: true
              rule: "!has(self.access) || self.access.mode != 'Enforced' || !has(self.ingress)\
                \ || !self.ingress.enabled || has(self.ingress.tlsSecretName) || (has(self.ingress.plain)\
                \ && self.ingress.plain) || (oldSelf.hasValue() && has(oldSelf.value().access)\
                \ && oldSelf.value().access.mode == 'Enforced' && has(oldSelf.value().ingress)\
                \ && oldSelf.value().ingress.enabled && !has(oldSelf.value().ingress.tlsSecretName))"
            - message: "imageRegistry must be a host, with a port and a path if needed,\
                \ as registry.example.com:5000/mirror"
              rule: "!has(self.imageRegistry) || self.imageRegistry.matches('^[a-zA-Z0-9.-]+(:[0-9]+)?(/[a-z0-9._-]+)*$')"
            - message: "pod.platformIds needs storage.chown: false, since chown runs\
                \ as root and has to know the nodes' user"
              rule: "!has(self.pod) || !has(self.pod.platformIds) || !self.pod.platformIds\
                \ || !self.storage.chown"
            - message: "commonLabels may not set the operator's labels: kvorum.dev/*,\
                \ and name, instance, component and managed-by of app.kubernetes.io"
              rule: "!has(self.commonLabels) || self.commonLabels.all(key, !key.startsWith('kvorum.dev/')\
                \ && !(key in ['app.kubernetes.io/name', 'app.kubernetes.io/instance',\
                \ 'app.kubernetes.io/component', 'app.kubernetes.io/managed-by']))"
            - message: "values of commonLabels must be letters and digits, with dashes,\
                \ dots or underscores between them"
              rule: "!has(self.commonLabels) || self.commonLabels.all(key, self.commonLabels[key].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$'))"
            - message: "commonAnnotations may not set kvorum.dev/*: the operator keeps\
                \ its state there"
              rule: "!has(self.commonAnnotations) || self.commonAnnotations.all(key,\
                \ !key.startsWith('kvorum.dev/'))"
            - message: "restoreFrom needs a target, or that of spec.backup"
              rule: "!has(self.restoreFrom) || has(self.restoreFrom.target) || has(self.backup)"
          status:
            default:
              observedGeneration: -1
              conditions: []
            description: "The last observed state, and the operator's current step\
              \ or wait."
            properties:
              backup:
                description: "Only with spec.backup."
                properties:
                  cronJob:
                    description: "The name of the CronJob; absent while there is none."
                    type: "string"
                  damaged:
                    description: "The ids of the damaged backups and increments that\
                      \ the last run has found in the target, ten at most."
                    items:
                      type: "string"
                    type: "array"
                  enabledTime:
                    description: "When the operator first saw spec.backup."
                    type: "string"
                  increments:
                    description: "Absent until the first run of spec.backup.incrementSchedule\
                      \ is due."
                    properties:
                      dueTime:
                        description: "Since when a point is due; absent while none\
                          \ is."
                        type: "string"
                      lastFailure:
                        description: "Why the last run failed or can't start, until\
                          \ a later one has made a point."
                        type: "string"
                      lastVerifiedId:
                        description: "The id of that point."
                        type: "string"
                      lastVerifiedTime:
                        description: "When the last run that has made a point ended."
                        type: "string"
                      leftOut:
                        description: "The keyspaces that only full backups have."
                        items:
                          type: "string"
                        type: "array"
                      whole:
                        description: "The keyspaces of which the last increment has\
                          \ all keys, not only the changed ones."
                        items:
                          type: "string"
                        type: "array"
                    type: "object"
                  lastFailure:
                    description: "Why the last attempt failed, until a later one is\
                      \ verified."
                    type: "string"
                  lastVerifiedId:
                    description: "The id of that backup, if its pod has reported it."
                    type: "string"
                  lastVerifiedTarget:
                    description: "The URL or the claim that has that backup."
                    type: "string"
                  lastVerifiedTime:
                    description: "When the last verified backup ended."
                    type: "string"
                  latest:
                    description: "The latest verified backups in that target, the\
                      \ newest first."
                    items:
                      properties:
                        id:
                          description: "For a KVRestore or spec.restoreFrom."
                          type: "string"
                        time:
                          description: "When it ended."
                          type: "string"
                      type: "object"
                    type: "array"
                  newestPointTime:
                    description: "The moment of the newest verified backup or increment:\
                      \ a lost cluster lacks later writes, and more in keyspaces without\
                      \ increments."
                    type: "string"
                  warning:
                    description: "What the last run has warned of, such as a backup\
                      \ from the future."
                    type: "string"
                type: "object"
              clusterId:
                description: "The id that the nodes have chosen when they formed the\
                  \ cluster."
                type: "string"
              conditions:
                description: "Ready, Progressing, Degraded, Accepted, Reconciling,\
                  \ DisruptionAllowed, ReplicasEqual, Secured, with TLS CertificatesValid,\
                  \ with backups BackedUp, and Warning while the nodes have one."
                items:
                  properties:
                    lastTransitionTime:
                      type: "string"
                    message:
                      type: "string"
                    observedGeneration:
                      format: "int64"
                      type: "integer"
                    reason:
                      type: "string"
                    status:
                      type: "string"
                    type:
                      type: "string"
                  type: "object"
                type: "array"
              emptyClaims:
                description: "The claims that have lost their data: their nodes run,\
                  \ and report an empty disk. Every other claim may have data."
                items:
                  type: "string"
                type: "array"
              initialBackup:
                description: "The id of the backup that spec.restoreFrom has chosen."
                type: "string"
              leaderSpread:
                description: "How many shards each node leads, in the order of the\
                  \ nodes: 2/1/1."
                type: "string"
              minStorageSize:
                description: "The least that spec.storage.size may be: volumes can't\
                  \ shrink, but a growth that hasn't happened yet may be taken back."
                maxLength: 32
                type: "string"
              nodes:
                description: "One entry for each node."
                items:
                  properties:
                    id:
                      description: "The id on its volume."
                      type: "string"
                    leaders:
                      description: "How many shards it leads."
                      format: "int32"
                      type: "integer"
                    name:
                      description: "Of its pod."
                      type: "string"
                    ordinal:
                      description: "Of its pod in the StatefulSet."
                      format: "int32"
                      type: "integer"
                    reachable:
                      description: "Whether the cluster reaches it."
                      type: "boolean"
                    replicas:
                      description: "How many replicas it has."
                      format: "int32"
                      type: "integer"
                    state:
                      description: "What the cluster or the node says of it."
                      type: "string"
                    trouble:
                      description: "The reason why its pod doesn't run, as Kubernetes\
                        \ reports it."
                      type: "string"
                    version:
                      description: "The version of Kvorum that it runs."
                      type: "string"
                    zone:
                      description: "Of its Kubernetes node."
                      type: "string"
                  type: "object"
                type: "array"
              nodesReady:
                description: "Nodes that serve, of those that are wanted: 3/3."
                type: "string"
              observedGeneration:
                description: "The generation of the spec that this status is about."
                format: "int64"
                type: "integer"
              operation:
                description: "The current or the last operation."
                properties:
                  because:
                    description: "Why it takes this step."
                    type: "string"
                  phase:
                    description: "Idle, Done, Waiting, Refused or Failed."
                    type: "string"
                  receipt:
                    description: "How the cluster's last operation affected clients."
                    properties:
                      bytesMoved:
                        description: "Copied between replicas."
                        format: "int64"
                        type: "integer"
                      failed:
                        description: "How many of them failed."
                        format: "int64"
                        type: "integer"
                      longestPauseMillis:
                        description: "The longest time that a request was retried\
                          \ for."
                        format: "int64"
                        type: "integer"
                      operation:
                        description: "What was done."
                        type: "string"
                      requests:
                        description: "Of clients meanwhile."
                        format: "int64"
                        type: "integer"
                    type: "object"
                  running:
                    description: "The cluster's own operations that run, and how far\
                      \ they are."
                    items:
                      type: "string"
                    type: "array"
                  since:
                    description: "When the step began."
                    type: "string"
                  step:
                    description: "What the operator does or waits for."
                    type: "string"
                type: "object"
              replicas:
                description: "Pods that are there."
                format: "int32"
                type: "integer"
              selector:
                description: "For the scale subresource: which pods are the cluster's."
                type: "string"
              shardCount:
                description: "The number of shards of the keyspace default."
                format: "int32"
                type: "integer"
              shards:
                description: "The shards and their replicas."
                items:
                  properties:
                    id:
                      description: "As in kv shards."
                      type: "string"
                    keyspace:
                      description: "Whose keys it has."
                      type: "string"
                    lag:
                      description: "The log entries that its slowest replica lacks."
                      format: "int64"
                      type: "integer"
                    leader:
                      description: "The pod that leads it."
                      type: "string"
                    phase:
                      description: "Whether it serves, or is being created, split\
                        \ or merged."
                      type: "string"
                    replicas:
                      description: "The pods that have a replica of it."
                      items:
                        type: "string"
                      type: "array"
                  type: "object"
                type: "array"
              survives:
                description: "What may fail now while every shard goes on."
                properties:
                  failure:
                    description: "nothing, node, machine or zone."
                    type: "string"
                  limit:
                    description: "Why the cluster survives no more."
                    type: "string"
                type: "object"
              version:
                description: "Of the nodes; more than one while an image is rolled\
                  \ out."
                type: "string"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "metadata.name must be of at most 52 lower-case letters, digits\
            \ and dashes, a letter first: pods and Services are called after it"
          rule: "self.metadata.name.size() <= 52 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')"
        - message: "storage.size can't shrink: volumes only grow"
          messageExpression: "\"storage.size can't shrink: volumes only grow\" + (has(self.status)\
            \ && has(self.status.minStorageSize) ? ', and the least for these is '\
            \ + self.status.minStorageSize : '')"
          rule: "quantity(self.spec.storage.size).compareTo(quantity(oldSelf.spec.storage.size))\
            \ >= 0 || (has(self.status) && has(self.status.minStorageSize) && quantity(self.spec.storage.size).compareTo(quantity(self.status.minStorageSize))\
            \ >= 0)"
        - message: "backup.target.claimName must not be the claim of a node, which\
            \ may be deleted with it"
          rule: "!has(self.spec.backup) || !has(self.spec.backup.target.claimName)\
            \ || !self.spec.backup.target.claimName.startsWith('data-' + self.metadata.name\
            \ + '-') || !self.spec.backup.target.claimName.matches('-[0-9]+$')"
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: ".status.selector"
        specReplicasPath: ".spec.replicas"
        statusReplicasPath: ".status.replicas"
      status: {}

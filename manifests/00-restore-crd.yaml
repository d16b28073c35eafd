---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvrestores.kvorum.dev"
spec:
  group: "kvorum.dev"
  names:
    kind: "KVRestore"
    plural: "kvrestores"
    singular: "kvrestore"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".spec.cluster"
      name: "Cluster"
      priority: 0
      type: "string"
    - jsonPath: ".*.backup"
      name: "Backup"
      priority: 0
      type: "string"
    - jsonPath: ".status.phase"
      name: "Phase"
      priority: 0
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Complete\")].reason"
      name: "Reason"
      priority: 0
      type: "string"
    - jsonPath: ".status.keyspacesRestored"
      name: "Keyspaces"
      priority: 0
      type: "string"
    - jsonPath: ".status.keysLoaded"
      name: "Keys"
      priority: 0
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      priority: 0
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            description: "What to restore. It can't be changed."
            properties:
              backup:
                description: "The id of a backup or an increment, as 20261229T020000Z-5f0c."
                maxLength: 32
                type: "string"
              before:
                description: "In place of backup: the last backup or increment before\
                  \ a time with seconds and zone, as 2026-12-29T14:03:00Z."
                maxLength: 32
                type: "string"
              cluster:
                description: "The KVCluster in the same namespace that gets the data."
                maxLength: 63
                pattern: "^[a-z]([-a-z0-9]*[a-z0-9])?$"
                type: "string"
              dryRun:
                description: "With prefix: count the keys, and write nothing."
                type: "boolean"
              into:
                description: "The name that this keyspace gets, or the keyspace that\
                  \ gets the prefix; without: its own."
                maxLength: 63
                pattern: "^[a-z][a-z0-9-]*$"
                type: "string"
              keyspace:
                description: "Only this keyspace of the backup; without: all."
                maxLength: 63
                pattern: "^[a-z][a-z0-9-]*$"
                type: "string"
              overwrite:
                description: "With prefix: also write the keys that exist. A leaderless\
                  \ keyspace needs it."
                type: "boolean"
              prefix:
                description: "Make no keyspace: copy the keys that begin with this\
                  \ into the live one, each with its own TTL. Keys that exist are\
                  \ left alone."
                maxLength: 1024
                minLength: 1
                type: "string"
              replace:
                description: "The data that goes. Without it, only keyspaces that\
                  \ are absent or were never written are restored. The status of a\
                  \ refused KVRestore has the ids."
                properties:
                  clusterId:
                    description: "Of the cluster that gets the data: its status.clusterId."
                    maxLength: 36
                    pattern: "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$"
                    type: "string"
                  keyspaces:
                    description: "They count as dropped afterwards, and are kept for\
                      \ 7 days."
                    items:
                      properties:
                        id:
                          description: "As kv keyspaces list shows it, in quotes."
                          maxLength: 20
                          pattern: "^[0-9]+$"
                          type: "string"
                        name:
                          description: "Of the keyspace."
                          maxLength: 63
                          pattern: "^[a-z][a-z0-9-]*$"
                          type: "string"
                      required:
                      - "id"
                      - "name"
                      type: "object"
                    maxItems: 1024
                    type: "array"
                required:
                - "clusterId"
                - "keyspaces"
                type: "object"
              salvage:
                description: "For backups that were salvaged from volumes."
                properties:
                  incomplete:
                    description: "Restore the other keys if some shards are on none\
                      \ of the volumes."
                    type: "boolean"
                  otherBackups:
                    description: "The ids of the other volumes' backups, with commas.\
                      \ Each shard comes from the volume with its newest copy."
                    maxLength: 512
                    pattern: "^[0-9]{8}T[0-9]{6}Z-[0-9a-f]{4}(, ?[0-9]{8}T[0-9]{6}Z-[0-9a-f]{4})*$"
                    type: "string"
                  prefer:
                    description: "The ids of the backups that win where the volumes\
                      \ can't prove which copy of a shard is newer. A restore that\
                      \ needs this choice is refused, and names the ids."
                    items:
                      maxLength: 32
                      pattern: "^[0-9]{8}T[0-9]{6}Z-[0-9a-f]{4}$"
                      type: "string"
                    maxItems: 32
                    type: "array"
                type: "object"
              target:
                description: "Where the backup is; without: the cluster's spec.backup.target."
                properties:
                  caConfigMap:
                    description: "For a store with a private CA: a ConfigMap that\
                      \ has it as ca.crt."
                    maxLength: 253
                    pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                    type: "string"
                  claimName:
                    description: "In place of url: a PersistentVolumeClaim in this\
                      \ namespace, whose folder backups has them. The operator never\
                      \ creates or deletes it."
                    maxLength: 253
                    pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                    type: "string"
                  kmsKeyId:
                    description: "For aws:kms and aws:kms:dsse: the id, alias or ARN\
                      \ of the key. Without: the store's own key."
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
                    description: "The encryption that each upload asks the store for:\
                      \ AES256, aws:kms or aws:kms:dsse. Without: the bucket's default."
                    maxLength: 12
                    pattern: "^(AES256|aws:kms|aws:kms:dsse)$"
                    type: "string"
                  serviceAccountName:
                    description: "In place of access keys: a ServiceAccount with an\
                      \ IAM role, by IRSA or EKS Pod Identity."
                    maxLength: 253
                    pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                    type: "string"
                  url:
                    description: "A bucket that exists, as s3://bucket/prefix."
                    maxLength: 1024
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "backups need either a url, as s3://bucket/prefix, or a\
                    \ claimName"
                  rule: "has(self.url) != has(self.claimName)"
                - message: "url must be like s3://bucket/prefix; for a volume, set\
                    \ claimName instead"
                  rule: "!has(self.url) || self.url.matches('^s3://.+')"
                - message: "serverSideEncryption is for a bucket, and needs a url"
                  rule: "!has(self.serverSideEncryption) || has(self.url)"
                - message: "kmsKeyId needs serverSideEncryption aws:kms or aws:kms:dsse"
                  rule: "!has(self.kmsKeyId) || has(self.serverSideEncryption) &&\
                    \ self.serverSideEncryption != 'AES256'"
            required:
            - "cluster"
            type: "object"
            x-kubernetes-validations:
            - message: "a KVRestore can't be changed: delete it and apply it again"
              rule: "self == oldSelf"
            - message: "backup must be the id of a backup, as 20261229T020000Z-5f0c;\
                \ latest would mean another one each day"
              rule: "!has(self.backup) || self.backup.matches('^[0-9]{8}T[0-9]{6}Z-[0-9a-f]{4}$')"
            - message: "name either a backup or a time in before"
              rule: "has(self.backup) != has(self.before)"
            - message: "before must be a time with seconds and zone, as 2026-12-29T14:03:00Z"
              rule: "!has(self.before) || (self.before.matches('^[-0-9]{10}T[:0-9]{8}(Z|[+-](0[0-9]|1[0-4]):[0-5][0-9])$')\
                \ && int(timestamp(self.before)) > 0)"
            - message: "salvage needs backup"
              rule: "!has(self.salvage) || has(self.backup)"
            - message: "into needs keyspace: only one keyspace can get another name"
              rule: "!has(self.into) || has(self.keyspace)"
            - message: "prefix needs keyspace, and takes no replace: it is copied\
                \ into one that exists"
              rule: "!has(self.prefix) || (has(self.keyspace) && !has(self.replace))"
            - message: "overwrite and dryRun need prefix"
              rule: "has(self.prefix) || !(has(self.overwrite) || has(self.dryRun))"
          status:
            default:
              observedGeneration: -1
              phase: "Waiting"
              conditions: []
            description: "The progress and the result."
            properties:
              backup:
                description: "The id of the backup or increment. For spec.before,\
                  \ the Job reports it at its end, unless its pod is lost then."
                type: "string"
              conditions:
                description: "Complete and Failed, as of a Job, and Ready, Reconciling\
                  \ and Stalled; their message has the cause."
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
              jobName:
                description: "The Job that loads the backup; kubectl logs shows its\
                  \ output."
                type: "string"
              keysLoaded:
                description: "Of those in the backup: 41000/90000."
                type: "string"
              keyspaces:
                description: "The progress of each keyspace."
                items:
                  properties:
                    keys:
                      description: "How many the backup has."
                      format: "int64"
                      type: "integer"
                    keysLoaded:
                      description: "How many are loaded so far."
                      format: "int64"
                      type: "integer"
                    name:
                      description: "Of the keyspace."
                      type: "string"
                    phase:
                      description: "pending, loading or restored."
                      type: "string"
                  type: "object"
                type: "array"
              keyspacesRestored:
                description: "Of those in the backup: 2/3."
                type: "string"
              observedGeneration:
                description: "The generation of the spec that this status is about."
                format: "int64"
                type: "integer"
              phase:
                description: "Waiting, Running, Completed, Refused or Failed."
                type: "string"
              prefixKeys:
                description: "For spec.prefix: the counts of the Job's last attempt,\
                  \ at its end."
                properties:
                  existing:
                    description: "How many existed: left alone, or with overwrite\
                      \ among the written. Of a leaderless keyspace only a dry run\
                      \ knows it."
                    format: "int64"
                    type: "integer"
                  expired:
                    description: "How many have expired since the backup, and are\
                      \ not written."
                    format: "int64"
                    type: "integer"
                  written:
                    description: "How many were written, or would be without dryRun."
                    format: "int64"
                    type: "integer"
                type: "object"
              replace:
                description: "If it was refused: the spec.replace that would let it\
                  \ go ahead."
                properties:
                  clusterId:
                    description: "Of the cluster that gets the data: its status.clusterId."
                    maxLength: 36
                    pattern: "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$"
                    type: "string"
                  keyspaces:
                    description: "They count as dropped afterwards, and are kept for\
                      \ 7 days."
                    items:
                      properties:
                        id:
                          description: "As kv keyspaces list shows it, in quotes."
                          maxLength: 20
                          pattern: "^[0-9]+$"
                          type: "string"
                        name:
                          description: "Of the keyspace."
                          maxLength: 63
                          pattern: "^[a-z][a-z0-9-]*$"
                          type: "string"
                      required:
                      - "id"
                      - "name"
                      type: "object"
                    maxItems: 1024
                    type: "array"
                required:
                - "clusterId"
                - "keyspaces"
                type: "object"
              warnings:
                description: "What the Job has warned of, such as an older point than\
                  \ was asked for."
                items:
                  type: "string"
                type: "array"
            type: "object"
        required:
        - "spec"
        type: "object"
    served: true
    storage: true
    subresources:
      status: {}

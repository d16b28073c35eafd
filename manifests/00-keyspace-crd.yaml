---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvkeyspaces.kvorum.dev"
spec:
  group: "kvorum.dev"
  names:
    kind: "KVKeyspace"
    plural: "kvkeyspaces"
    shortNames:
    - "kvks"
    singular: "kvkeyspace"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".spec.cluster"
      name: "Cluster"
      priority: 0
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].status"
      name: "Ready"
      priority: 0
      type: "string"
    - jsonPath: ".status.shards"
      name: "Shards"
      priority: 0
      type: "integer"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      priority: 0
      type: "date"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            description: "The desired state of the keyspace."
            properties:
              cluster:
                description: "The KVCluster in the same namespace."
                maxLength: 63
                pattern: "^[a-z]([-a-z0-9]*[a-z0-9])?$"
                type: "string"
              defaultTtl:
                description: "How long keys live that are written without a TTL, as\
                  \ 30m, or none."
                maxLength: 32
                type: "string"
              deletionPolicy:
                default: "Retain"
                description: "Retain leaves the keyspace in the cluster when this\
                  \ resource is deleted; Delete drops it, and its data can be restored\
                  \ for the time of keepDropped. A resource that was never accepted\
                  \ drops nothing."
                enum:
                - "Delete"
                - "Retain"
                type: "string"
              engine:
                description: "Only a standby or a copy changes it; without: that of\
                  \ the cluster."
                enum:
                - "leveldb"
                - "lmdb"
                - "memory"
                - "rocksdb"
                type: "string"
              history:
                description: "How long changes are kept for watches, as 1h, or none."
                maxLength: 32
                type: "string"
              historyKeeps:
                description: "Increments need renewals, and watches of all changes\
                  \ values. Without: keys at first."
                enum:
                - "keys"
                - "renewals"
                - "values"
                type: "string"
              keepDropped:
                description: "How long the data stays after deletionPolicy Delete\
                  \ has dropped the keyspace, in whole hours or days from 0h to 30d.\
                  \ Without: 7d."
                maxLength: 4
                type: "string"
              logWrites:
                description: "Whether nodes log who writes which key. Without: false\
                  \ at first."
                type: "boolean"
              mode:
                description: "Can't be changed; without: raft. In leaderless, shards\
                  \ can't be either."
                enum:
                - "leaderless"
                - "raft"
                type: "string"
              name:
                description: "In the cluster; without: that of this resource."
                maxLength: 63
                type: "string"
              quota:
                description: "Size of all replicas above which puts are refused, as\
                  \ 10Gi; 0 for none."
                maxLength: 32
                pattern: "^[+]?[.]?[0-9]{1,32}([.][0-9]{0,32})?([^0-9].{0,3})?$"
                type: "string"
              readOnly:
                description: "Whether writes are refused. Without: false at first,\
                  \ and then what kv keyspaces set has chosen."
                type: "boolean"
              replicationFactor:
                description: "Odd; without: that of the cluster at first. In leaderless\
                  \ it can't be changed. The KVCluster sets that of default."
                format: "int32"
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
              shards:
                description: "1 to 256; without: 1 at first. The KVCluster sets the\
                  \ shards of default."
                format: "int32"
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
            required:
            - "cluster"
            type: "object"
            x-kubernetes-validations:
            - message: "cluster and name can't be changed: create another KVKeyspace"
              rule: "self.cluster == oldSelf.cluster && has(self.name) == has(oldSelf.name)"
            - message: "name can't be changed: create another KVKeyspace"
              rule: "!has(self.name) || !has(oldSelf.name) || self.name == oldSelf.name"
            - message: "name must have up to 63 characters of a-z, 0-9 and -, and\
                \ begin with a letter"
              rule: "!has(self.name) || self.name.matches('^[a-z][a-z0-9-]{0,62}$')"
            - message: "shards must be 1 to 256"
              rule: "!has(self.shards) || (self.shards >= 1 && self.shards <= 256)"
            - message: "defaultTtl must be a duration from 1s to 3650d with its unit,\
                \ as 30m, or none"
              rule: "!has(self.defaultTtl) || self.defaultTtl == 'none' || self.defaultTtl.matches('^([0-9]{1,9}([.][0-9]{1,9})?(ns|us|µ\
                s|ms|s|m|h|d))+$')"
            - message: "history must be a duration from 1m to 7d with its unit, as\
                \ 1h, or none"
              rule: "!has(self.history) || self.history == 'none' || self.history.matches('^([0-9]{1,9}([.][0-9]{1,9})?(ns|us|µ\
                s|ms|s|m|h|d))+$')"
            - message: "historyKeeps needs a history, as 1h"
              rule: "!has(self.historyKeeps) || self.historyKeeps == 'keys' || (has(self.history)\
                \ && self.history != 'none')"
            - message: "quota must be a quantity, as 10Gi, or 0 for none"
              rule: "!has(self.quota) || isQuantity(self.quota)"
            - message: "keepDropped must be whole hours or days from 0h to 30d, as\
                \ 24h or 7d"
              rule: "!has(self.keepDropped) || self.keepDropped.matches('^(([12]?[0-9]|30)d|([1-6]?[0-9]?[0-9]|7[01][0-9]|720)h)$')"
          status:
            default:
              observedGeneration: -1
              conditions: []
            description: "The state that the operator last observed."
            properties:
              bytes:
                description: "Size of all replicas in bytes."
                format: "int64"
                type: "integer"
              conditions:
                description: "Ready and Accepted; Warning while the keyspace differs\
                  \ from what the spec suggests."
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
              id:
                description: "Of the keyspace for which this resource was accepted;\
                  \ it is never reused."
                type: "string"
              observedGeneration:
                description: "The generation of the spec that this status is about."
                format: "int64"
                type: "integer"
              settings:
                description: "The settings in force, also those that the spec doesn't\
                  \ name."
                properties:
                  defaultTtl:
                    description: "A duration, or none."
                    type: "string"
                  engine:
                    description: "Its storage engine."
                    type: "string"
                  history:
                    description: "A duration, or none."
                    type: "string"
                  historyKeeps:
                    description: "keys, renewals or values."
                    type: "string"
                  logWrites:
                    description: "Whether nodes log its writes."
                    type: "boolean"
                  mode:
                    description: "raft or leaderless."
                    type: "string"
                  quotaBytes:
                    description: "0 for none."
                    format: "int64"
                    type: "integer"
                  readOnly:
                    description: "Whether writes are refused."
                    type: "boolean"
                  replicationFactor:
                    description: "The number of replicas of each shard."
                    format: "int32"
                    type: "integer"
                type: "object"
              shards:
                description: "The number of its shards."
                format: "int32"
                type: "integer"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "spec.name is missing, and metadata.name can't be a keyspace's\
            \ name: that has up to 63 characters of a-z, 0-9 and -, and begins with\
            \ a letter"
          rule: "has(self.spec.name) || self.metadata.name.matches('^[a-z][a-z0-9-]{0,62}$')"
    served: true
    storage: true
    subresources:
      status: {}

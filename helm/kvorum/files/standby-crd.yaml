---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvstandbys.kvorum.dev"
spec:
  group: "kvorum.dev"
  names:
    kind: "KVStandby"
    plural: "kvstandbys"
    singular: "kvstandby"
  scope: "Namespaced"
  versions:
  - additionalPrinterColumns:
    - jsonPath: ".spec.cluster"
      name: "Cluster"
      priority: 0
      type: "string"
    - jsonPath: ".status.id"
      name: "Id"
      priority: 0
      type: "string"
    - jsonPath: ".status.phase"
      name: "Phase"
      priority: 0
      type: "string"
    - jsonPath: ".status.dataTime"
      name: "Lag"
      priority: 0
      type: "date"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].reason"
      name: "Reason"
      priority: 0
      type: "string"
    - jsonPath: ".status.conditions[?(@.type==\"Accepted\")].status"
      name: "Accepted"
      priority: 0
      type: "string"
    - jsonPath: ".metadata.creationTimestamp"
      name: "Age"
      priority: 0
      type: "date"
    - jsonPath: ".status.conditions[?(@.type==\"Ready\")].message"
      name: "Message"
      priority: 1
      type: "string"
    name: "v1alpha1"
    schema:
      openAPIV3Schema:
        properties:
          spec:
            description: "The source that the standby follows, and what to do with\
              \ the standby."
            properties:
              action:
                description: "What to do once with one standby."
                properties:
                  attempts:
                    description: "How many switches the standby may have had in all;\
                      \ without: 1. Raise it to repeat one that has failed."
                    format: "int32"
                    maximum: 2147483647
                    minimum: -2147483648
                    type: "integer"
                  id:
                    description: "Of the standby, as status.id shows it."
                    format: "int32"
                    maximum: 2147483647
                    minimum: -2147483648
                    type: "integer"
                  type:
                    description: "Switch loses nothing. ForcePromote loses the source's\
                      \ last writes, and doesn't stop the source. CopyAgain begins\
                      \ a new standby beside this one."
                    enum:
                    - "CopyAgain"
                    - "ForcePromote"
                    - "Switch"
                    type: "string"
                required:
                - "id"
                - "type"
                type: "object"
                x-kubernetes-validations:
                - message: "attempts must be at least 1, and is only for a Switch"
                  rule: "!has(self.attempts) || (self.attempts >= 1 && self.type ==\
                    \ 'Switch')"
              cluster:
                description: "The KVCluster in the same namespace that gets the standby."
                maxLength: 63
                pattern: "^[a-z]([-a-z0-9]*[a-z0-9])?$"
                type: "string"
              engine:
                description: "Of a new standby; without: that of the keyspace that\
                  \ has its name, or else the source's."
                enum:
                - "leveldb"
                - "lmdb"
                - "memory"
                - "rocksdb"
                type: "string"
              into:
                description: "The name that the standby is to get; without: the source's."
                maxLength: 63
                pattern: "^[a-z][a-z0-9-]*$"
                type: "string"
              keyspace:
                description: "The source keyspace. It needs a history with renewals."
                maxLength: 63
                pattern: "^[a-z][a-z0-9-]*$"
                type: "string"
              replaceKeyspace:
                description: "The id of a written keyspace that has the standby's\
                  \ name. The copier retires it, and the promotion drops it."
                format: "int32"
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
              replicationFactor:
                description: "Of a new standby; without: as for the engine."
                format: "int32"
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
              serviceName:
                description: "A Service for applications that leads to the source's\
                  \ nodes, and after the promotion to the standby's. It outlives this\
                  \ resource."
                maxLength: 63
                pattern: "^[a-z]([-a-z0-9]*[a-z0-9])?$"
                type: "string"
              shards:
                description: "Of a new standby; without: as many as the source has."
                format: "int32"
                maximum: 2147483647
                minimum: -2147483648
                type: "integer"
              source:
                description: "The cluster that has the source keyspace."
                properties:
                  admin:
                    description: "In place of cluster: admin ports with commas, as\
                      \ https://a.example:9443."
                    maxLength: 1024
                    pattern: "^https?://([-.A-Za-z0-9]+|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?(,https?://([-.A-Za-z0-9]+|\\\
                      [[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?)*$"
                    type: "string"
                  cluster:
                    description: "A KVCluster in the same namespace, which may be\
                      \ the standby's own. The operator provides the credentials."
                    maxLength: 63
                    pattern: "^[a-z]([-a-z0-9]*[a-z0-9])?$"
                    type: "string"
                  secretName:
                    description: "For admin: a Secret with token, ca.crt and perhaps\
                      \ KVORUM_TLS_NAME, as that of a KVUser with admin: all."
                    maxLength: 253
                    pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$"
                    type: "string"
                type: "object"
                x-kubernetes-validations:
                - message: "name either a cluster of this namespace, or the admin\
                    \ ports of another one"
                  rule: "has(self.cluster) != has(self.admin)"
                - message: "secretName needs admin with https, so that the token is\
                    \ encrypted"
                  rule: "!has(self.secretName) || (has(self.admin) && !self.admin.contains('http://'))"
            required:
            - "cluster"
            - "keyspace"
            - "source"
            type: "object"
            x-kubernetes-validations:
            - message: "cluster, keyspace and into can't be changed: create another\
                \ KVStandby"
              rule: "self.cluster == oldSelf.cluster && self.keyspace == oldSelf.keyspace\
                \ && has(self.into) == has(oldSelf.into) && (!has(self.into) || self.into\
                \ == oldSelf.into)"
            - message: "shards must be 1 to 256"
              rule: "!has(self.shards) || (self.shards >= 1 && self.shards <= 256)"
            - message: "replicationFactor must be odd"
              rule: "!has(self.replicationFactor) || (self.replicationFactor >= 1\
                \ && self.replicationFactor % 2 == 1)"
            - message: "replaceKeyspace must be an id, as kv keyspaces list shows\
                \ it"
              rule: "!has(self.replaceKeyspace) || self.replaceKeyspace >= 0"
            - message: "serviceName needs source.cluster, and the same name of the\
                \ keyspace on both sides"
              rule: "!has(self.serviceName) || (has(self.source.cluster) && (!has(self.into)\
                \ || self.into == self.keyspace))"
            - message: "serviceName must not be the name of either cluster, whose\
                \ own Service has it"
              rule: "!has(self.serviceName) || !has(self.source.cluster) || (self.serviceName\
                \ != self.cluster && self.serviceName != self.source.cluster)"
          status:
            default:
              observedGeneration: -1
              phase: "Waiting"
              conditions: []
            description: "The state that the operator last observed."
            properties:
              conditions:
                description: "Accepted, Ready and Promoted; their message has the\
                  \ cause."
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
              copiedAgain:
                description: "The id of the last action CopyAgain that was carried\
                  \ out."
                type: "string"
              dataTime:
                description: "The moment of the source that the standby has. It is\
                  \ absent during the first copy and after the promotion."
                type: "string"
              id:
                description: "Of the standby, for spec.action."
                type: "string"
              jobName:
                description: "The Job of the copier; kubectl logs shows its output."
                type: "string"
              lagSeconds:
                description: "The age of that moment when the operator last looked."
                format: "int64"
                type: "integer"
              lapsedAction:
                description: "An action that named no standby, or one without a complete\
                  \ copy. It is not carried out later."
                type: "string"
              observedGeneration:
                description: "The generation of the spec that this status is about."
                format: "int64"
                type: "integer"
              olderIds:
                description: "Of earlier standbys with the same name, which stay until\
                  \ kv standby delete."
                items:
                  type: "string"
                type: "array"
              phase:
                description: "Waiting, Copying, Following, Switching, Stalled, Stopped,\
                  \ Promoting, Promoted or Unknown."
                type: "string"
            type: "object"
        required:
        - "spec"
        type: "object"
    served: true
    storage: true
    subresources:
      status: {}

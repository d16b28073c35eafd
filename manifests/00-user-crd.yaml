---
apiVersion: "apiextensions.k8s.io/v1"
kind: "CustomResourceDefinition"
metadata:
  name: "kvusers.kvorum.dev"
spec:
  group: "kvorum.dev"
  names:
    kind: "KVUser"
    plural: "kvusers"
    singular: "kvuser"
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
    - jsonPath: ".status.secretName"
      name: "Secret"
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
            description: "The user's cluster and rights."
            properties:
              admin:
                description: "Rights on the admin port. view: read it. operate: change\
                  \ nodes, shards and keyspaces. all: also drop keyspaces, and manage\
                  \ users. Without: none."
                enum:
                - "all"
                - "operate"
                - "view"
                type: "string"
              cluster:
                description: "The KVCluster in the same namespace."
                maxLength: 63
                type: "string"
              grants:
                description: "The keys that the user may read or write."
                items:
                  properties:
                    keyspace:
                      description: "A keyspace, which need not exist yet, or \"*\"\
                        \ for all."
                      maxLength: 63
                      type: "string"
                    may:
                      description: "read, write, or both."
                      items:
                        enum:
                        - "read"
                        - "write"
                        type: "string"
                      maxItems: 2
                      minItems: 1
                      type: "array"
                    prefix:
                      description: "Up to 256 bytes; without: all keys."
                      maxLength: 256
                      type: "string"
                  required:
                  - "keyspace"
                  - "may"
                  type: "object"
                  x-kubernetes-validations:
                  - message: "keyspace must be a keyspace's name, or \"*\" for all"
                    rule: "self.keyspace == '*' || self.keyspace.matches('^[a-z][a-z0-9-]*$')"
                maxItems: 16
                type: "array"
              limits:
                description: "Beyond them the user gets 429. Without: none."
                properties:
                  bytesPerSecond:
                    description: "On each node, in and out together, as 10Mi."
                    maxLength: 32
                    type: "string"
                  requestsPerSecond:
                    description: "On each node. Each line of a batch is a request."
                    format: "int32"
                    maximum: 2147483647
                    minimum: -2147483648
                    type: "integer"
                type: "object"
                x-kubernetes-validations:
                - message: "requestsPerSecond must be at least 1: leave it out for\
                    \ no limit"
                  rule: "!has(self.requestsPerSecond) || self.requestsPerSecond >=\
                    \ 1"
                - message: "bytesPerSecond must be a whole quantity above 0, as 512Ki\
                    \ or 10Mi"
                  rule: "!has(self.bytesPerSecond) || self.bytesPerSecond.matches('^[1-9][0-9]{0,8}(Ki|Mi|Gi|k|M|G)?$')"
              name:
                description: "In the cluster; without: that of this resource."
                maxLength: 63
                type: "string"
            required:
            - "cluster"
            type: "object"
            x-kubernetes-validations:
            - message: "cluster and name can't be changed: create another KVUser"
              rule: "self.cluster == oldSelf.cluster && has(self.name) == has(oldSelf.name)\
                \ && (!has(self.name) || self.name == oldSelf.name)"
            - message: "cluster must be the name of a KVCluster in the same namespace"
              rule: "self.cluster.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')"
            - message: "name must be of lower-case letters, digits, dashes and dots:\
                \ a Secret is called after it"
              rule: "!has(self.name) || self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')"
          status:
            default:
              observedGeneration: -1
              conditions: []
            description: "The state that the operator last observed."
            properties:
              conditions:
                description: "Ready and Accepted."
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
              observedGeneration:
                description: "The generation of the spec that this status is about."
                format: "int64"
                type: "integer"
              secretName:
                description: "The Secret with the token, the endpoint and the CA."
                type: "string"
              silentNodes:
                description: "Nodes that have not confirmed the last change. They\
                  \ may still go by the former rights, and take a revoked token."
                items:
                  type: "string"
                type: "array"
              tokenId:
                description: "The id of its token, as kv users list shows it. It is\
                  \ no secret."
                type: "string"
            type: "object"
        required:
        - "spec"
        type: "object"
        x-kubernetes-validations:
        - message: "spec.name is missing, and metadata.name can't be a user's name:\
            \ that has up to 63 characters"
          rule: "has(self.spec.name) || self.metadata.name.size() <= 63"
    served: true
    storage: true
    subresources:
      status: {}

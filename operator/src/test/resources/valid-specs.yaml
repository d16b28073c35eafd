# Valid specs, into which ExtremeValue puts one value at a time. The first spec of a kind has what every spec needs, and the others are
# added to it. A field is tried in the spec that has most of its path, so that its siblings make the operator use it.
KVCluster:
- storage: {size: 1Gi}
- ingress: {enabled: true, host: kv.example}
- httpRoute: {enabled: false, gateway: public}
- service: {type: LoadBalancer}
- backup: {target: {url: "s3://bucket/kv"}}
- backup: {target: {claimName: backups}}
- restoreFrom: {target: {url: "s3://bucket/kv"}}
- restoreFrom: {target: {claimName: backups}}
- pod: {tolerations: [{key: dedicated, operator: Equal, value: data, effect: NoExecute}]}
- pod: {env: [{name: A, value: a}]}
- pod: {env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.memory}}}]}
- pod: {env: [{name: A, valueFrom: {secretKeyRef: {name: a, key: a}}}]}
- pod: {env: [{name: A, valueFrom: {configMapKeyRef: {name: a, key: a}}}]}
- pod: {env: [{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}
KVKeyspace:
- {cluster: kv, deletionPolicy: Delete, history: 1h}
KVUser:
- {cluster: kv, grants: [{keyspace: default, may: [read]}]}
KVRestore:
- {cluster: kv, backup: 20261229T020000Z-5f0c, target: {url: "s3://bucket/kv"}}
- {backup: null, before: "2026-12-29T14:03:00Z"}
- {target: {claimName: backups}}
- {keyspace: default, into: other, prefix: a, overwrite: true, dryRun: true}
- {replace: {clusterId: 0f6f5c2e-0000-4000-8000-000000000002, keyspaces: [{name: default, id: "1"}]}}
KVStandby:
- {cluster: kv, keyspace: orders, source: {cluster: other}}
- {source: {cluster: null, admin: "https://a.example:9443"}}

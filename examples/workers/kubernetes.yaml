# For the cluster of manifests/21-cluster-closed.yaml.
apiVersion: kvorum.dev/v1alpha1
kind: KVKeyspace
metadata: {name: workers}
spec: {cluster: demo, history: 1h}
---
apiVersion: kvorum.dev/v1alpha1
kind: KVUser
metadata: {name: workers}
spec:
  cluster: demo
  grants: [{keyspace: workers, may: [read, write]}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: workers}
spec:
  replicas: 3
  selector:
    matchLabels: {app.kubernetes.io/name: workers}
  template:
    metadata:
      labels: {app.kubernetes.io/name: workers}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: workers
        image: localhost/workers:example
        envFrom:
        - secretRef: {name: demo-user-workers}
        # The files follow a new token or CA without a restart.
        env:
        - {name: KVORUM_TOKEN_FILE, value: /kvorum/token}
        - {name: KVORUM_CA, value: /kvorum/ca.crt}
        volumeMounts:
        - {name: kvorum, mountPath: /kvorum, readOnly: true}
        resources:
          requests: {cpu: 50m, memory: 64Mi}
          limits: {memory: 64Mi}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes:
      - name: kvorum
        secret: {secretName: demo-user-workers}

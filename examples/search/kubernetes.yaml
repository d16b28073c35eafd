# For the cluster of manifests/21-cluster-closed.yaml.
apiVersion: kvorum.dev/v1alpha1
kind: KVKeyspace
metadata: {name: search}
spec: {cluster: demo, history: 1h, historyKeeps: values}
---
apiVersion: kvorum.dev/v1alpha1
kind: KVUser
metadata: {name: search}
spec:
  cluster: demo
  grants: [{keyspace: search, may: [read]}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: search}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: search}
  template:
    metadata:
      labels: {app.kubernetes.io/name: search}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: search
        image: localhost/search:example
        envFrom:
        - secretRef: {name: demo-user-search}
        # The files follow a new token or CA without a restart.
        env:
        - {name: KVORUM_TOKEN_FILE, value: /kvorum/token}
        - {name: KVORUM_CA, value: /kvorum/ca.crt}
        volumeMounts:
        - {name: kvorum, mountPath: /kvorum, readOnly: true}
        - {name: index, mountPath: /index}
        workingDir: /index
        resources:
          requests: {cpu: 50m, memory: 128Mi}
          limits: {memory: 128Mi}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes:
      - name: kvorum
        secret: {secretName: demo-user-search}
      - name: index  # a new pod builds it again
        emptyDir: {}

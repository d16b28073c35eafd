# For the cluster of manifests/21-cluster-closed.yaml.
apiVersion: kvorum.dev/v1alpha1
kind: KVKeyspace
metadata: {name: web}
spec: {cluster: demo, history: 1h}
---
apiVersion: kvorum.dev/v1alpha1
kind: KVUser
metadata: {name: web}
spec:
  cluster: demo
  grants: [{keyspace: web, may: [read, write]}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: web}
  template:
    metadata:
      labels: {app.kubernetes.io/name: web}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: web
        image: localhost/web:example
        envFrom:
        - secretRef: {name: demo-user-web}
        # The files follow a new token or CA without a restart.
        env:
        - {name: KVORUM_TOKEN_FILE, value: /kvorum/token}
        - {name: KVORUM_CA, value: /kvorum/ca.crt}
        volumeMounts:
        - {name: kvorum, mountPath: /kvorum, readOnly: true}
        readinessProbe: {tcpSocket: {port: 3000}}
        resources:
          requests: {cpu: 50m, memory: 256Mi}
          limits: {memory: 256Mi}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes:
      - name: kvorum
        secret: {secretName: demo-user-web}

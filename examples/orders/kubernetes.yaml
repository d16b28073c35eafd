# For the cluster of manifests/21-cluster-closed.yaml.
apiVersion: kvorum.dev/v1alpha1
kind: KVKeyspace
metadata: {name: orders}
spec: {cluster: demo}
---
apiVersion: kvorum.dev/v1alpha1
kind: KVUser
metadata: {name: orders}
spec:
  cluster: demo
  grants: [{keyspace: orders, may: [read, write]}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: orders}
  template:
    metadata:
      labels: {app.kubernetes.io/name: orders}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: orders
        image: localhost/orders:example
        envFrom:
        - secretRef: {name: demo-user-orders}
        # The files follow a new token or CA without a restart.
        env:
        - {name: KVORUM_TOKEN_FILE, value: /kvorum/token}
        - {name: KVORUM_CA, value: /kvorum/ca.crt}
        volumeMounts:
        - {name: kvorum, mountPath: /kvorum, readOnly: true}
        args: [0.0.0.0]
        readinessProbe:
          tcpSocket: {port: 8000}
        resources:
          requests: {cpu: 50m, memory: 192Mi}
          limits: {memory: 192Mi}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes:
      - name: kvorum
        secret: {secretName: demo-user-orders}
---
apiVersion: v1
kind: Service
metadata: {name: orders}
spec:
  selector: {app.kubernetes.io/name: orders}
  ports: [{port: 8000}]

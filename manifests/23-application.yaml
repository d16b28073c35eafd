# An application of the cluster in 21-cluster-closed.yaml. It needs only its user's Secret, which has the endpoint, the CA and the token.
# kv stands in for your program: Kvorum.fromEnvironment() of the Java client reads the same variables.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: demo-app
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: demo-app
  template:
    metadata:
      labels:
        app.kubernetes.io/name: demo-app
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: app
        image: docker.io/kvorum/kvnode:0.8.0
        command:
        - sh
        - -c
        - |
          trap exit TERM
          while true; do
            kv put greeting "hello from $HOSTNAME" && kv get greeting && echo
            sleep 10 & wait
          done
        # A running pod keeps these values. docs/operate/users.md says how to follow a new token or CA without a restart.
        envFrom:
        - secretRef:
            name: demo-user-app
        resources:
          requests:
            cpu: 10m
            memory: 64Mi
          limits:
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop: [ALL]

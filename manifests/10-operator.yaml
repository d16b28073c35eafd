apiVersion: apps/v1
kind: Deployment
metadata:
  name: kvorum-operator
  namespace: kvorum-system
  labels:
    app.kubernetes.io/name: kvorum-operator
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: kvorum-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kvorum-operator
    spec:
      serviceAccountName: kvorum-operator
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: operator
        image: docker.io/kvorum/operator:0.8.0
        imagePullPolicy: IfNotPresent
        env:
        - name: KVORUM_OPERATOR_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: KVORUM_OPERATOR_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        ports:
        - name: health
          containerPort: 8081
        startupProbe:
          httpGet:
            path: /health/live
            port: health
          periodSeconds: 1
          failureThreshold: 60
        livenessProbe:
          httpGet:
            path: /health/live
            port: health
          periodSeconds: 10
          failureThreshold: 6
        readinessProbe:
          httpGet:
            path: /health/ready
            port: health
        resources:
          requests:
            cpu: 50m
            memory: 128Mi
          limits:
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        - name: tmp
          mountPath: /tmp
      volumes:
      - name: tmp
        emptyDir: {}
      # The standby helps only if it runs on another machine than the leader.
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: kvorum-operator

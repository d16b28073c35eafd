# Kills pods of the KVCluster "demo" for ten minutes, and checks the responses that its clients got. docs/operate/chaos.md says what else it can do.
# It runs in the cluster's namespace, with the account and role of rbac/30 to 32. It has no token, so it suits the cluster of
# 20-cluster.yaml.
apiVersion: batch/v1
kind: Job
metadata:
  name: demo-chaos
  labels:
    app.kubernetes.io/name: kvorum-chaos
    app.kubernetes.io/instance: demo
spec:
  # No retry: the exit code is the verdict, and a second try would hide it.
  # No deadline either: the run ends by itself after its duration.
  backoffLimit: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kvorum-chaos
        app.kubernetes.io/instance: demo
        # With this label the cluster's NetworkPolicy lets the job ask the nodes' admin ports for the leaders.
        kvorum.dev/admin: "true"
    spec:
      serviceAccountName: kvorum-chaos
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: chaos
        image: docker.io/kvorum/chaos:0.8.0
        imagePullPolicy: IfNotPresent
        env:
        - name: KVORUM_CHAOS_CLUSTER
          value: demo
        - name: KVORUM_CHAOS_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        # Or transactions: atomic batches of any keys.
        - name: KVORUM_CHAOS_WORKLOAD
          value: registers
        - name: KVORUM_CHAOS_DURATION
          value: 10m
        - name: KVORUM_CHAOS_INTERVAL
          value: 10s
        - name: KVORUM_CHAOS_KILLS
          value: random,random,leader,leader,all
        - name: KVORUM_CHAOS_GRACE
          value: own,0
        resources:
          requests:
            cpu: 250m
            memory: 512Mi
          limits:
            memory: 1Gi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        - name: report
          mountPath: /report
        - name: tmp
          mountPath: /tmp
      volumes:
      # Use a volume claim instead, with an fsGroup for the pod, to keep timeline.html; the text report is also in the log.
      - name: report
        emptyDir: {}
      - name: tmp
        emptyDir: {}

# The job of 30-chaos-job.yaml for the cluster of 21-cluster-closed.yaml: it connects by TLS, as the user of 32-chaos-user.yaml.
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
        - name: KVORUM_TOKEN_FILE
          value: /user/token
        - name: KVORUM_CA
          value: /trust/ca.crt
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
        - name: user
          mountPath: /user
        - name: trust
          mountPath: /trust
      volumes:
      - name: user
        secret:
          secretName: demo-user-chaos
      - name: trust
        configMap:
          name: demo-trust
      # Use a volume claim instead, with an fsGroup for the pod, to keep timeline.html; the text report is also in the log.
      - name: report
        emptyDir: {}
      - name: tmp
        emptyDir: {}

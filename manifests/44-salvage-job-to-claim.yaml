# Like 43-salvage-job.yaml, but the backup goes to the claim of 41-backup-claim.yaml: docs/reference/salvage-by-hand.md#without-a-bucket.
# Create it once for each claim that may have data, with that claimName in the last lines.
apiVersion: batch/v1
kind: Job
metadata:
  generateName: demo-salvage-
  labels:
    app.kubernetes.io/name: kvorum-backup
    app.kubernetes.io/instance: demo
    kvorum.dev/salvage: demo
spec:
  backoffLimit: 0
  # Its pod keeps the claim from being deleted, also after it has ended. 'kubectl kv backup list' still has the id afterwards.
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kvorum-backup
        app.kubernetes.io/instance: demo
        kvorum.dev/salvage: demo
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      # If the cluster has a pod.securityContext, put its ids here and in the init container.
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # A volume that is a folder of a machine belongs to root and ignores fsGroup. If the cluster needs no storage.chown, remove this
      # container; then none runs as root.
      initContainers:
      - name: chown
        image: docker.io/kvorum/backup:0.8.0
        imagePullPolicy: IfNotPresent
        command: [chown, "65532:65532", /target]
        resources:
          requests:
            cpu: 10m
            memory: 16Mi
          limits:
            memory: 64Mi
        securityContext:
          runAsNonRoot: false
          runAsUser: 0
          runAsGroup: 0
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
            add: [CHOWN]
        volumeMounts:
        - name: target
          mountPath: /target
      containers:
      - name: backup
        image: docker.io/kvorum/backup:0.8.0
        imagePullPolicy: IfNotPresent
        args: [backup, salvage, --data, /data/kvorum, --scratch, /tmp, --to, /target/backups]
        env:
        # Keyspaces of the engine memory need as much as they had in the node.
        - name: KV_BACKUP_HEAP
          value: 512m
        resources:
          requests:
            cpu: 250m
            memory: 256Mi
          limits:
            memory: 1Gi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        - name: target
          mountPath: /target
        - name: data
          mountPath: /data
          readOnly: true
      volumes:
      # It needs room for a copy of the volume.
      - name: tmp
        emptyDir: {}
      - name: target
        persistentVolumeClaim:
          claimName: demo-backups
      - name: data
        persistentVolumeClaim:
          claimName: data-demo-0
          readOnly: true

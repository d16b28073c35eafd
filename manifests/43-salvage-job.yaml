# Makes a backup from the volume of a stopped node, when the cluster has lost its majority for good:
# docs/reference/salvage-by-hand.md. Create it once for each claim that may have data, with that claimName in the last lines. It needs
# the Secret of 40-cluster-with-backups.yaml, or the serviceAccountName of your backups.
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
      # If the cluster has a pod.securityContext, add its ids here.
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: backup
        image: docker.io/kvorum/backup:0.8.0
        imagePullPolicy: IfNotPresent
        args: [backup, salvage, --data, /data/kvorum, --scratch, /tmp, --to, "s3://backups/demo"]
        envFrom:
        - secretRef:
            name: demo-backup
        env:
        # Keyspaces of the engine memory need as much as they had in the node.
        - name: KV_BACKUP_HEAP
          value: 512m
        - name: AWS_CA_BUNDLE
          value: /store-ca/ca.crt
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
        - name: store-ca
          mountPath: /store-ca
        - name: data
          mountPath: /data
          readOnly: true
      volumes:
      # It needs room for a copy of the volume.
      - name: tmp
        emptyDir: {}
      # Only a store with a private CA needs this ConfigMap.
      - name: store-ca
        configMap:
          name: demo-backup-ca
          optional: true
      - name: data
        persistentVolumeClaim:
          claimName: data-demo-0
          readOnly: true

# A backup each night. A Job is complete only if its backup was read back and verified. It needs 40-backup-user.yaml, and the Secret
# demo-backup with the variables for S3: docs/backup.md.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: demo-backup
  labels:
    app.kubernetes.io/name: kvorum-backup
    app.kubernetes.io/instance: demo
spec:
  schedule: "0 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # If a node ends while its shards are read, the run begins anew.
      backoffLimit: 2
      activeDeadlineSeconds: 43200
      template:
        metadata:
          labels:
            app.kubernetes.io/name: kvorum-backup
            app.kubernetes.io/instance: demo
            # With this label the cluster's NetworkPolicy lets the pod reach the nodes' admin ports.
            kvorum.dev/admin: "true"
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile:
              type: RuntimeDefault
          containers:
          - name: backup
            image: docker.io/kvorum/backup:0.3.0
            imagePullPolicy: IfNotPresent
            args: [backup, create, --to, "s3://backups/demo", --keep, "14"]
            envFrom:
            - secretRef:
                name: demo-backup
            env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: KVORUM_ADMIN
              value: https://demo-peers.$(NAMESPACE).svc:9443
            - name: KVORUM_CA
              value: /trust/ca.crt
            - name: KVORUM_TOKEN_FILE
              value: /user/token
            # Some network plugins admit a new pod only after some seconds.
            - name: KVORUM_CONNECT_WAIT
              value: 30s
            - name: AWS_CA_BUNDLE
              value: /store-ca/ca.crt
            resources:
              requests:
                cpu: 250m
                memory: 256Mi
              limits:
                memory: 512Mi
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
            - name: trust
              mountPath: /trust
            - name: user
              mountPath: /user
          volumes:
          - name: tmp
            emptyDir: {}
          # Only a store with a private CA needs this ConfigMap.
          - name: store-ca
            configMap:
              name: demo-backup-ca
              optional: true
          - name: trust
            configMap:
              name: demo-trust
          - name: user
            secret:
              secretName: demo-user-backup
              defaultMode: 288 # 0440

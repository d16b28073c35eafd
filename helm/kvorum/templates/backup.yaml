{{- if and .Values.cluster.enabled (.Values.backup | default dict).to }}
{{- $name := .Values.cluster.name }}
{{- $namespace := include "kvorum.cluster.namespace" . }}
{{- $spec := include "kvorum.cluster.spec" . | fromYaml }}
{{- $tls := ne (dig "tls" "nodes" "Disabled" $spec) "Disabled" }}
{{- $user := ne (dig "access" "mode" "Open" $spec) "Open" }}
{{- if $user }}
apiVersion: kvorum.dev/v1alpha1
kind: KVUser
metadata:
  name: {{ $name }}-backup
  namespace: {{ $namespace }}
  labels:
    {{- include "kvorum.release" . | nindent 4 }}
  annotations:
    # Its finalizer needs the operator, which is uninstalled with the release. To revoke it, use kubectl delete.
    helm.sh/resource-policy: keep
spec:
  cluster: {{ $name }}
  name: backup
  admin: all
---
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name | trunc 45 | trimSuffix "-" }}-backup
  namespace: {{ $namespace }}
  labels:
    app.kubernetes.io/name: kvorum-backup
    app.kubernetes.io/instance: {{ $name }}
    {{- include "kvorum.release" . | nindent 4 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 43200
      template:
        metadata:
          labels:
            app.kubernetes.io/name: kvorum-backup
            app.kubernetes.io/instance: {{ $name }}
            kvorum.dev/admin: "true"
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          {{- with .Values.backup.serviceAccountName }}
          serviceAccountName: {{ . }}
          {{- end }}
          {{- with concat (($spec.pod | default dict).imagePullSecrets | default list) .Values.operator.imagePullSecrets | uniq }}
          imagePullSecrets:
          {{- range . }}
          - name: {{ . }}
          {{- end }}
          {{- end }}
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile:
              type: RuntimeDefault
          containers:
          - name: backup
            image: {{ .Values.backup.image | default (printf "docker.io/kvorum/backup:%s" .Chart.AppVersion) }}
            imagePullPolicy: IfNotPresent
            args:
            - backup
            - create
            - --to
            - {{ .Values.backup.to | quote }}
            - --keep
            - {{ .Values.backup.keep | int | quote }}
            {{- with .Values.backup.secretName }}
            envFrom:
            - secretRef:
                name: {{ . }}
            {{- end }}
            env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: KVORUM_ADMIN
              value: {{ ternary "https" "http" $tls }}://{{ $name }}-peers.$(NAMESPACE).svc:{{ ternary 9443 9080 $tls }}
            {{- if $tls }}
            - name: KVORUM_CA
              value: /trust/ca.crt
            {{- end }}
            {{- if $user }}
            - name: KVORUM_TOKEN_FILE
              value: /user/token
            {{- end }}
            # Some network plugins admit a new pod only after some seconds.
            - name: KVORUM_CONNECT_WAIT
              value: 30s
            {{- with .Values.backup.caConfigMap }}
            - name: AWS_CA_BUNDLE
              value: /store-ca/ca.crt
            {{- end }}
            resources:
              {{- toYaml .Values.backup.resources | nindent 14 }}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities:
                drop: [ALL]
            volumeMounts:
            - name: tmp
              mountPath: /tmp
            {{- with .Values.backup.caConfigMap }}
            - name: store-ca
              mountPath: /store-ca
            {{- end }}
            {{- if $tls }}
            - name: trust
              mountPath: /trust
            {{- end }}
            {{- if $user }}
            - name: user
              mountPath: /user
            {{- end }}
          volumes:
          - name: tmp
            emptyDir: {}
          {{- with .Values.backup.caConfigMap }}
          - name: store-ca
            configMap:
              name: {{ . | quote }}
              optional: true
          {{- end }}
          {{- if $tls }}
          - name: trust
            configMap:
              name: {{ $name }}-trust
          {{- end }}
          {{- if $user }}
          - name: user
            secret:
              secretName: {{ $name }}-user-backup
              defaultMode: 288 # 0440
          {{- end }}
{{- end }}

---
apiVersion: "v1"
kind: "ServiceAccount"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "kv"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "kv"
  name: "kv"
  namespace: "default"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "kv"
    uid: "0f6f5c2e-0000-4000-8000-000000000001"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "RoleBinding"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "kv"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "kv"
  name: "kv-view"
  namespace: "default"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "kv"
    uid: "0f6f5c2e-0000-4000-8000-000000000001"
roleRef:
  kind: "ClusterRole"
  apiGroup: "rbac.authorization.k8s.io"
  name: "view"
subjects:
- kind: "ServiceAccount"
  name: "kv"
  namespace: "default"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "kv"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "kv"
  name: "kv-peers"
  namespace: "default"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "kv"
    uid: "0f6f5c2e-0000-4000-8000-000000000001"
spec:
  clusterIP: "None"
  ports:
  - name: "peer"
    port: 7080
    targetPort: "peer"
  - name: "client"
    port: 8080
    targetPort: "client"
  - name: "admin"
    port: 9080
    targetPort: "admin"
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: "node"
    kvorum.dev/cluster: "kv"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "kv"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "kv"
  name: "kv"
  namespace: "default"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "kv"
    uid: "0f6f5c2e-0000-4000-8000-000000000001"
spec:
  ports:
  - name: "client"
    port: 8080
    targetPort: "client"
  selector:
    app.kubernetes.io/component: "node"
    kvorum.dev/cluster: "kv"
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "kv"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "kv"
  name: "kv"
  namespace: "default"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "kv"
    uid: "0f6f5c2e-0000-4000-8000-000000000001"
spec:
  ingress:
  - ports:
    - port: 8080
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "node"
          kvorum.dev/cluster: "kv"
    ports:
    - port: 7080
    - port: 9080
  - from:
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/name: "kvorum-operator"
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          kvorum.dev/admin: "true"
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "restore"
          app.kubernetes.io/instance: "kv"
          app.kubernetes.io/name: "kvorum-restore"
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "standby"
          app.kubernetes.io/instance: "kv"
          app.kubernetes.io/name: "kvorum-standby"
    - podSelector:
        matchLabels:
          kvorum.dev/source-cluster: "kv"
    ports:
    - port: 9080
  podSelector:
    matchLabels:
      app.kubernetes.io/component: "node"
      kvorum.dev/cluster: "kv"
  policyTypes:
  - "Ingress"
---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "kv"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "kv"
  name: "kv"
  namespace: "default"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "kv"
    uid: "0f6f5c2e-0000-4000-8000-000000000001"
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: "Retain"
    whenScaled: "Retain"
  podManagementPolicy: "Parallel"
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: "node"
      kvorum.dev/cluster: "kv"
  serviceName: "kv-peers"
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: "kvnode"
      labels:
        app.kubernetes.io/component: "node"
        app.kubernetes.io/instance: "kv"
        app.kubernetes.io/managed-by: "kvorum-operator"
        app.kubernetes.io/name: "kvorum"
        kvorum.dev/cluster: "kv"
        kvorum.dev/template: "c66cd0dc9b73"
    spec:
      containers:
      - env:
        - name: "KVORUM_DISCOVERY"
          value: "kubernetes"
        - name: "KVORUM_CLUSTER_NAME"
          value: "kv"
        - name: "KVORUM_NAMESPACE"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.namespace"
        - name: "KVORUM_NAME"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.name"
        - name: "KVORUM_ORDINAL"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"
        - name: "KVORUM_ADVERTISE"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "status.podIP"
        - name: "KVORUM_ZONE"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "spec.nodeName"
        - name: "KVORUM_HOST"
          value: "0.0.0.0"
        - name: "KVORUM_DATA"
          value: "/data/kvorum"
        - name: "KVORUM_CLIENT_PORT"
          value: "8080"
        - name: "KVORUM_ADMIN_PORT"
          value: "9080"
        - name: "KVORUM_PEER_PORT"
          value: "7080"
        image: "docker.io/kvorum/kvnode:0.2.0"
        lifecycle:
          preStop:
            sleep:
              seconds: 5
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: "/health/live"
            port: "admin"
          periodSeconds: 10
          timeoutSeconds: 2
        name: "kvnode"
        ports:
        - containerPort: 8080
          name: "client"
        - containerPort: 9080
          name: "admin"
        - containerPort: 7080
          name: "peer"
        readinessProbe:
          failureThreshold: 2
          httpGet:
            path: "/health/ready"
            port: "admin"
          periodSeconds: 2
          timeoutSeconds: 2
        resources:
          limits:
            memory: "1Gi"
          requests:
            cpu: "250m"
            memory: "512Mi"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 600
          httpGet:
            path: "/health/live"
            port: "admin"
          periodSeconds: 1
          timeoutSeconds: 2
        terminationMessagePolicy: "FallbackToLogsOnError"
        volumeMounts:
        - mountPath: "/data"
          name: "data"
        - mountPath: "/tmp"
          name: "tmp"
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: "OnRootMismatch"
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: "RuntimeDefault"
      serviceAccountName: "kv"
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: "node"
            kvorum.dev/cluster: "kv"
        maxSkew: 1
        topologyKey: "kubernetes.io/hostname"
        whenUnsatisfiable: "ScheduleAnyway"
      volumes:
      - emptyDir: {}
        name: "tmp"
  updateStrategy:
    type: "OnDelete"
  volumeClaimTemplates:
  - apiVersion: "v1"
    kind: "PersistentVolumeClaim"
    metadata:
      labels:
        app.kubernetes.io/component: "node"
        kvorum.dev/cluster: "kv"
      name: "data"
    spec:
      accessModes:
      - "ReadWriteOnce"
      resources:
        requests:
          storage: "10Gi"
---
apiVersion: "policy/v1"
kind: "PodDisruptionBudget"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "kv"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "kv"
  name: "kv"
  namespace: "default"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "kv"
    uid: "0f6f5c2e-0000-4000-8000-000000000001"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: "node"
      kvorum.dev/cluster: "kv"
  unhealthyPodEvictionPolicy: "AlwaysAllow"
---
apiVersion: "monitoring.coreos.com/v1"
kind: "PodMonitor"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "kv"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "kv"
  name: "kv"
  namespace: "default"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "kv"
    uid: "0f6f5c2e-0000-4000-8000-000000000001"
spec:
  podMetricsEndpoints:
  - interval: "30s"
    path: "/metrics"
    port: "admin"
  selector:
    matchLabels:
      app.kubernetes.io/component: "node"
      kvorum.dev/cluster: "kv"

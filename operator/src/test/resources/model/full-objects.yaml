---
apiVersion: "v1"
kind: "ServiceAccount"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "orders"
  name: "orders"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "orders"
    uid: "0f6f5c2e-0000-4000-8000-000000000002"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "RoleBinding"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "orders"
  name: "orders-view"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "orders"
    uid: "0f6f5c2e-0000-4000-8000-000000000002"
roleRef:
  kind: "ClusterRole"
  apiGroup: "rbac.authorization.k8s.io"
  name: "view"
subjects:
- kind: "ServiceAccount"
  name: "orders"
  namespace: "shop"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "orders"
  name: "orders-peers"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "orders"
    uid: "0f6f5c2e-0000-4000-8000-000000000002"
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
    kvorum.dev/cluster: "orders"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "orders"
  name: "orders"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "orders"
    uid: "0f6f5c2e-0000-4000-8000-000000000002"
spec:
  ports:
  - name: "client"
    port: 8080
    targetPort: "client"
  selector:
    app.kubernetes.io/component: "node"
    kvorum.dev/cluster: "orders"
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "orders"
  name: "orders"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "orders"
    uid: "0f6f5c2e-0000-4000-8000-000000000002"
spec:
  ingress:
  - ports:
    - port: 8080
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "node"
          kvorum.dev/cluster: "orders"
    ports:
    - port: 7080
    - port: 9080
  - from:
    - namespaceSelector:
        matchExpressions:
        - key: "kubernetes.io/metadata.name"
          operator: "In"
          values:
          - "kvorum-system"
      podSelector:
        matchLabels:
          app.kubernetes.io/name: "kvorum-operator"
    - namespaceSelector:
        matchExpressions:
        - key: "kubernetes.io/metadata.name"
          operator: "In"
          values:
          - "monitoring"
      podSelector:
        matchLabels:
          kvorum.dev/admin: "true"
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "restore"
          app.kubernetes.io/instance: "orders"
          app.kubernetes.io/name: "kvorum-restore"
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: "standby"
          app.kubernetes.io/instance: "orders"
          app.kubernetes.io/name: "kvorum-standby"
    - podSelector:
        matchLabels:
          kvorum.dev/source-cluster: "orders"
    ports:
    - port: 9080
  podSelector:
    matchLabels:
      app.kubernetes.io/component: "node"
      kvorum.dev/cluster: "orders"
  policyTypes:
  - "Ingress"
---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "orders"
  name: "orders"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "orders"
    uid: "0f6f5c2e-0000-4000-8000-000000000002"
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: "Retain"
    whenScaled: "Retain"
  podManagementPolicy: "Parallel"
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: "node"
      kvorum.dev/cluster: "orders"
  serviceName: "orders-peers"
  template:
    metadata:
      annotations:
        example.com/note: "a node"
        kubectl.kubernetes.io/default-container: "kvnode"
      labels:
        app.kubernetes.io/component: "node"
        app.kubernetes.io/instance: "orders"
        app.kubernetes.io/managed-by: "kvorum-operator"
        app.kubernetes.io/name: "kvorum"
        kvorum.dev/cluster: "orders"
        kvorum.dev/template: "4f994f8536c9"
        team: "shop"
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/component: "node"
                kvorum.dev/cluster: "orders"
            topologyKey: "topology.kubernetes.io/zone"
      containers:
      - env:
        - name: "KVORUM_DISCOVERY"
          value: "kubernetes"
        - name: "KVORUM_CLUSTER_NAME"
          value: "orders"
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
        - name: "KVORUM_DEAD_AFTER"
          value: "30s"
        - name: "KVORUM_SYNC"
          value: "interval"
        - name: "KVORUM_SYNC_INTERVAL"
          value: "50ms"
        image: "registry.example/kvnode:2"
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
            memory: "4Gi"
          requests:
            cpu: "2"
            memory: "4Gi"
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
      imagePullSecrets:
      - name: "registry"
      nodeSelector:
        disk: "nvme"
      priorityClassName: "important"
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: "OnRootMismatch"
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: "RuntimeDefault"
      serviceAccountName: "orders"
      terminationGracePeriodSeconds: 60
      tolerations:
      - effect: "NoSchedule"
        key: "dedicated"
        operator: "Equal"
        value: "data"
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
        kvorum.dev/cluster: "orders"
      name: "data"
    spec:
      accessModes:
      - "ReadWriteOnce"
      resources:
        requests:
          storage: "100Gi"
      storageClassName: "fast"
---
apiVersion: "policy/v1"
kind: "PodDisruptionBudget"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "orders"
  name: "orders"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "orders"
    uid: "0f6f5c2e-0000-4000-8000-000000000002"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: "node"
      kvorum.dev/cluster: "orders"
  unhealthyPodEvictionPolicy: "AlwaysAllow"
---
apiVersion: "networking.k8s.io/v1"
kind: "Ingress"
metadata:
  annotations:
    example.com/owner: "shop"
    nginx.ingress.kubernetes.io/proxy-next-upstream: "off"
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "orders"
  name: "orders"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "orders"
    uid: "0f6f5c2e-0000-4000-8000-000000000002"
spec:
  ingressClassName: "traefik"
  rules:
  - host: "orders.example"
    http:
      paths:
      - backend:
          service:
            name: "orders"
            port:
              name: "client"
        path: "/"
        pathType: "Prefix"
  tls:
  - hosts:
    - "orders.example"
    secretName: "orders-tls"
---
apiVersion: "gateway.networking.k8s.io/v1"
kind: "HTTPRoute"
metadata:
  labels:
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "orders"
  name: "orders"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "orders"
    uid: "0f6f5c2e-0000-4000-8000-000000000002"
spec:
  hostnames:
  - "orders.example"
  parentRefs:
  - name: "public"
    namespace: "edge"
    sectionName: "https"
  rules:
  - backendRefs:
    - name: "orders"
      port: 8080
    matches:
    - path:
        type: "PathPrefix"
        value: "/"
    timeouts:
      request: "65s"
  - backendRefs:
    - name: "orders"
      port: 8080
    matches:
    - path:
        type: "PathPrefix"
        value: "/watch"
    timeouts:
      request: "0s"
---
apiVersion: "monitoring.coreos.com/v1"
kind: "PodMonitor"
metadata:
  labels:
    release: "prometheus"
    app.kubernetes.io/component: "node"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "kvorum-operator"
    app.kubernetes.io/name: "kvorum"
    kvorum.dev/cluster: "orders"
  name: "orders"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "kvorum.dev/v1alpha1"
    kind: "KVCluster"
    controller: true
    name: "orders"
    uid: "0f6f5c2e-0000-4000-8000-000000000002"
spec:
  podMetricsEndpoints:
  - interval: "10s"
    path: "/metrics"
    port: "admin"
  selector:
    matchLabels:
      app.kubernetes.io/component: "node"
      kvorum.dev/cluster: "orders"

apiVersion: kvorum.dev/v1alpha1
kind: KVCluster
metadata:
  annotations:
    example.com/note: a long text that is
      hidden in its second line
    kubectl.kubernetes.io/last-applied-configuration: |
      {"spec":{"pod":{"env":[{"name":"A","value":"hidden"}]}}}
    kvorum.dev/nodes: shown-journal
  name: shown-name
spec:
  commonAnnotations:
    key: hidden
  config:
    tracing-endpoint: https://user:hidden@shown-host/v1?key=hidden
  containers:
  - args:
    - --password=hidden
    image: shown-image
  pod:
    env:
    - name: PASSWORD
      value: |
        hidden

        - name: KVORUM_SYNC
          value: hidden
    - name: KVORUM_JAVA_OPTS
      value: -Dpassword=hidden
    - name: KVORUM_SYNC
      value: shown-setting

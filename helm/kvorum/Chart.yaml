apiVersion: v2
name: kvorum
description: The operator of Kvorum, a replicated key-value store, and a cluster where one is asked for
type: application
version: 0.8.0
# The version of the images: operator, and the nodes' default.
appVersion: "0.8.0"
kubeVersion: ">=1.30.0-0"

apiVersion: v1
kind: Namespace
metadata:
  name: samtal
  labels: {pod-security.kubernetes.io/enforce: restricted}

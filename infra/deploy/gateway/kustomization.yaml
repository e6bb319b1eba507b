# Provides the nginx configuration to infra/deploy/kubernetes, because kustomize cannot read files outside a kustomization's folder.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - {name: gateway, files: [nginx.conf, listen.conf=tls-proxy.conf]}

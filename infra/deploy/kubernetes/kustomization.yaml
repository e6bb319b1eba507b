# kubectl apply --kustomize infra/deploy/kubernetes; what it needs first: docs/operating/install.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: samtal
resources:
  - namespace.yaml
  - rabbitmq.yaml
  - postgres.yaml
  - services.yaml
  - gateway.yaml
  - scaling.yaml
  - network.yaml
  - ../rabbitmq
  - ../gateway
images:
  - {name: samtal, newName: registry.example.org/samtal, newTag: 1.0.0}

# Deploys Samtal's services. You provide PostgreSQL, RabbitMQ and an Ingress: docs/operating/kubernetes.md.
# Edit only this file, then: kubectl apply --kustomize infra/deploy/kubernetes
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: samtal
resources: [namespace.yaml, services.yaml, gateway.yaml, ../gateway]

images:
  - {name: samtal, newName: registry.example.org/samtal, newTag: your-commit}

configMapGenerator:
  # Add any setting from docs/operating/configure.md, except passwords. Changing a setting restarts the pods.
  - name: settings
    literals:
      # The URL of your Ingress. Passkeys are bound to its host name.
      - SAMTAL_PUBLIC_URL=https://samtal.party.example
      - SAMTAL_MAIL_FROM=samtal@party.example
      - SAMTAL_OPERATOR_EMAIL=operator@party.example

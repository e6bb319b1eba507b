# Nobody is let in but who has to be. What goes out is not limited, so mail reaches its SMTP and IMAP servers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nobody
spec: {podSelector: {}, policyTypes: [Ingress]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gateway
spec:
  podSelector: {matchLabels: {app: gateway}}
  ingress:
    - ports: [{port: http}]
---
# The services read each other's feeds.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: services
spec:
  podSelector: {matchLabels: {tier: service}}
  ingress:
    - ports: [{port: http}]
      from:
        - podSelector: {matchLabels: {app: gateway}}
        - podSelector: {matchLabels: {tier: service}}
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rabbitmq
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: rabbitmq}}
  ingress:
    - from: [{podSelector: {matchLabels: {app.kubernetes.io/name: rabbitmq}}}]
    - ports: [{port: 5672}]
      from:
        - podSelector: {matchLabels: {tier: service}}
        # Other systems that read events; the feeds they have from the gateway.
        - namespaceSelector: {matchLabels: {subscribes-to: samtal}}
    - ports: [{port: 15692}]
      from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: postgres
spec:
  podSelector: {matchLabels: {cnpg.io/cluster: postgres}}
  ingress:
    - from:
        - podSelector: {matchLabels: {cnpg.io/cluster: postgres}}
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: cnpg-system}}
    - ports: [{port: 5432}]
      from: [{podSelector: {matchLabels: {tier: service}}}]

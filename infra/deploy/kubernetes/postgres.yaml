# By CloudNativePG, which makes the servers and the Service `postgres-rw` of the one that writes.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: postgres
spec:
  instances: 3
  storage: {size: 50Gi}
  resources:
    requests: {cpu: "1", memory: 4Gi}
    limits: {memory: 4Gi}
  postgresql:
    parameters:
      # Four replicas of each service hold up to 1,020 connections.
      max_connections: "1150"
      shared_buffers: 1GB
    # A role opens the database of its own name. The operator's role opens all.
    pg_hba:
      - host sameuser all all scram-sha-256
      - host all operator all scram-sha-256
      - host all all all reject
  managed:
    roles:
      - {name: membership, login: true, passwordSecret: {name: database-membership}}
      - {name: campaign, login: true, passwordSecret: {name: database-campaign}}
      - {name: training, login: true, passwordSecret: {name: database-training}}
      - {name: metrics, login: true, passwordSecret: {name: database-metrics}}
      - {name: mail, login: true, passwordSecret: {name: database-mail}}
      - {name: access, login: true, passwordSecret: {name: database-access}}
      - {name: webhooks, login: true, passwordSecret: {name: database-webhooks}}
      - name: operator
        login: true
        passwordSecret: {name: database-operator}
        inRoles: [membership, campaign, training, metrics, mail, access, webhooks]
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: membership
spec: {name: membership, owner: membership, cluster: {name: postgres}}
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: campaign
spec: {name: campaign, owner: campaign, cluster: {name: postgres}}
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: training
spec: {name: training, owner: training, cluster: {name: postgres}}
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: metrics
spec: {name: metrics, owner: metrics, cluster: {name: postgres}}
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: mail
spec: {name: mail, owner: mail, cluster: {name: postgres}}
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: access
spec: {name: access, owner: access, cluster: {name: postgres}}
---
apiVersion: postgresql.cnpg.io/v1
kind: Database
metadata:
  name: webhooks
spec: {name: webhooks, owner: webhooks, cluster: {name: postgres}}
---
# The name that the addresses of scripts/secrets have.
apiVersion: v1
kind: Service
metadata:
  name: postgres
spec:
  type: ExternalName
  externalName: postgres-rw.samtal.svc.cluster.local

# Each service mounts the Secret with its own name. Create the Secrets from the folders that `samtal secrets` writes.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: platform}
    data:
      SAMTAL_HOME: /tmp/samtal
      SAMTAL_DEFAULT_HOST: "{service}"
      SAMTAL_LOG_FORMAT: json
      SAMTAL_DATABASE_URL_FILE: /run/secrets/database_url
      SAMTAL_AMQP_URI_FILE: /run/secrets/amqp_uri
      SAMTAL_TOKEN_JWKS: /run/secrets/public_keys.json

  # Other namespaces can reach the services only through the gateway. The exception is `monitoring`, which scrapes them.
  - apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: services}
    spec:
      podSelector: {matchLabels: {tier: service}}
      ingress:
        - ports: [{port: http}]
          from:
            - podSelector: {}
            - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}

  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: membership}
    spec:
      replicas: 2
      selector: {matchLabels: {app: membership}}
      template:
        metadata:
          labels: {app: membership, tier: service}
          annotations: &scraped
            prometheus.io/scrape: "true"
            prometheus.io/path: /prometheus
            prometheus.io/port: "8000"
        spec:
          <<: &pod
            automountServiceAccountToken: false
            enableServiceLinks: false
            # Longer than the preStop delay plus the services' shutdown timeout.
            terminationGracePeriodSeconds: 40
            # Spread each version of a service over the nodes. Lost and drained nodes are tainted and therefore
            # ignored, so that their replicas can start elsewhere.
            topologySpreadConstraints:
              - topologyKey: kubernetes.io/hostname
                maxSkew: 1
                whenUnsatisfiable: DoNotSchedule
                nodeTaintsPolicy: Honor
                labelSelector: {matchLabels: {tier: service}}
                matchLabelKeys: [app, pod-template-hash]
              - topologyKey: topology.kubernetes.io/zone
                maxSkew: 1
                whenUnsatisfiable: ScheduleAnyway
                labelSelector: {matchLabels: {tier: service}}
                matchLabelKeys: [app, pod-template-hash]
            securityContext:
              runAsNonRoot: true
              runAsUser: 10001
              runAsGroup: 10001
              fsGroup: 10001
              seccompProfile: {type: RuntimeDefault}
          # The old pods keep running during the migration, because migrations are backward compatible.
          initContainers:
            - <<: &container
                image: samtal
                envFrom:
                  - &settings {configMapRef: {name: settings}}
                  - &platform {configMapRef: {name: platform}}
                volumeMounts:
                  - &tmp_mount {name: tmp, mountPath: /tmp}
                  - &secrets_mount {name: secrets, mountPath: /run/secrets, readOnly: true}
                securityContext:
                  readOnlyRootFilesystem: true
                  allowPrivilegeEscalation: false
                  capabilities: {drop: [ALL]}
                resources:
                  requests: {cpu: 100m, memory: 256Mi}
                  limits: {memory: 512Mi}
              name: migrate
              args: &migrate_args [samtal, migrate, --service, $(SERVICE)]
              env:
                - &name {name: SERVICE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
                - &service_key {name: SAMTAL_SERVICE_KEY_FILE, value: /run/secrets/service_key}
                # A migration of the register may rewrite encrypted data.
                - &data_key {name: SAMTAL_DATA_KEY_FILE, value: /run/secrets/data_key}
          containers:
            # kustomize ignores nested YAML merge keys, so each container merges both anchors itself.
            - <<:
              - *container
              - &service
                name: samtal
                args: [samtal, run, $(SERVICE)]
                ports: [{name: http, containerPort: 8000}]
                startupProbe:
                  {httpGet: {path: /health/live, port: http}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 60}
                livenessProbe: {httpGet: {path: /health/live, port: http}, timeoutSeconds: 5}
                readinessProbe: {httpGet: {path: /health/ready, port: http}, periodSeconds: 5, timeoutSeconds: 5}
                # Keep serving until the pod has been removed from the Service's endpoints.
                lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
              # Membership and campaign read uploaded files in a second process.
              resources: &with_reader
                requests: {cpu: 100m, memory: 256Mi}
                limits: {memory: 1024Mi}
              env:
                - *name
                - &listen {name: SAMTAL_LISTEN_ADDRESS, value: "0.0.0.0:8000"}
                - *service_key
                - *data_key
          volumes:
            - &tmp {name: tmp, emptyDir: {}}
            - {name: secrets, secret: {secretName: membership}}
  - apiVersion: v1
    kind: Service
    metadata: {name: membership}
    spec: {selector: {app: membership}, ports: [{port: 8001, targetPort: http}]}
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: membership}
    spec: {maxUnavailable: 1, selector: {matchLabels: {app: membership}}}

  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: campaign}
    spec:
      replicas: 2
      selector: {matchLabels: {app: campaign}}
      template:
        metadata: {labels: {app: campaign, tier: service}, annotations: *scraped}
        spec:
          <<: *pod
          initContainers: &migrate [{<<: *container, name: migrate, args: *migrate_args, env: [*name, *service_key]}]
          containers: [{<<: [*container, *service], resources: *with_reader, env: [*name, *listen, *service_key, *data_key]}]
          volumes: [*tmp, {name: secrets, secret: {secretName: campaign}}]
  - apiVersion: v1
    kind: Service
    metadata: {name: campaign}
    spec: {selector: {app: campaign}, ports: [{port: 8002, targetPort: http}]}
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: campaign}
    spec: {maxUnavailable: 1, selector: {matchLabels: {app: campaign}}}

  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: training}
    spec:
      replicas: 2
      selector: {matchLabels: {app: training}}
      template:
        metadata: {labels: {app: training, tier: service}, annotations: *scraped}
        spec:
          <<: *pod
          initContainers: *migrate
          containers: [{<<: [*container, *service], env: [*name, *listen, *service_key]}]
          volumes: [*tmp, {name: secrets, secret: {secretName: training}}]
  - apiVersion: v1
    kind: Service
    metadata: {name: training}
    spec: {selector: {app: training}, ports: [{port: 8003, targetPort: http}]}
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: training}
    spec: {maxUnavailable: 1, selector: {matchLabels: {app: training}}}

  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: metrics}
    spec:
      replicas: 2
      selector: {matchLabels: {app: metrics}}
      template:
        metadata: {labels: {app: metrics, tier: service}, annotations: *scraped}
        spec:
          <<: *pod
          initContainers: *migrate
          containers: [{<<: [*container, *service], env: [*name, *listen, *service_key]}]
          volumes: [*tmp, {name: secrets, secret: {secretName: metrics}}]
  - apiVersion: v1
    kind: Service
    metadata: {name: metrics}
    spec: {selector: {app: metrics}, ports: [{port: 8004, targetPort: http}]}
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: metrics}
    spec: {maxUnavailable: 1, selector: {matchLabels: {app: metrics}}}

  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: mail}
    spec:
      replicas: 2
      selector: {matchLabels: {app: mail}}
      template:
        metadata: {labels: {app: mail, tier: service}, annotations: *scraped}
        spec:
          <<: *pod
          initContainers: *migrate
          containers:
            - <<: [*container, *service]
              env: [*name, *listen, *service_key, *data_key]
              # SAMTAL_SMTP_URL and the settings for bounces. A relay is required, because mail stored in a pod would be lost with the pod.
              envFrom: [*settings, *platform, &relay {secretRef: {name: relay}}]
          volumes: [*tmp, {name: secrets, secret: {secretName: mail}}]
  - apiVersion: v1
    kind: Service
    metadata: {name: mail}
    spec: {selector: {app: mail}, ports: [{port: 8005, targetPort: http}]}
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: mail}
    spec: {maxUnavailable: 1, selector: {matchLabels: {app: mail}}}

  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: access}
    spec:
      replicas: 2
      selector: {matchLabels: {app: access}}
      template:
        metadata: {labels: {app: access, tier: service}, annotations: *scraped}
        spec:
          <<: *pod
          initContainers: *migrate
          containers:
            - <<: [*container, *service]
              env:
                - *name
                - *listen
                - *service_key
                - &signing_key {name: SAMTAL_SIGNING_KEY_FILE, value: /run/secrets/signing_key}
                - {name: SAMTAL_WEBHOOK_KEY_FILE, value: /run/secrets/webhook_key}
              # This Secret holds SAMTAL_OIDC_ISSUER and SAMTAL_OIDC_CLIENT_SECRET.
              envFrom: [*settings, *platform, {secretRef: {name: single-sign-on, optional: true}}]
          volumes: [*tmp, {name: secrets, secret: {secretName: access}}]
  - apiVersion: v1
    kind: Service
    metadata: {name: access}
    spec: {selector: {app: access}, ports: [{port: 8000, targetPort: http}]}
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: access}
    spec: {maxUnavailable: 1, selector: {matchLabels: {app: access}}}

  # Takes the nightly backup, and mails the operator. The operator's commands run here too.
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: watch}
    spec:
      replicas: 1
      strategy: {type: Recreate}
      selector: {matchLabels: {app: watch}}
      template:
        metadata: {labels: {app: watch}}
        spec:
          <<: *pod
          containers:
            - <<: *container
              name: samtal
              args: [samtal, watch, /backups]
              # A restore in this pod runs all six services beside the command.
              resources: *with_reader
              envFrom: [*settings, *platform, *relay]
              env:
                - *data_key
                - *signing_key
                - {name: SAMTAL_BROKER_API_FILE, value: /run/secrets/broker_api}
                - {name: SAMTAL_GATEWAY_ADDRESS, value: "gateway:8080"}
              volumeMounts: [*tmp_mount, *secrets_mount, {name: backups, mountPath: /backups}]
          volumes:
            - *tmp
            - {name: secrets, secret: {secretName: operator}}
            - {name: backups, persistentVolumeClaim: {claimName: backups}}
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: backups}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 20Gi}}}

# The services, each with its own secrets by its label. Membership alone also has the data key, access the
# key that signs tokens, and mail the mail servers' passwords. Then webhooks.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: samtal}
    data:
      SAMTAL_HOME: /tmp/samtal
      # The name of a folder in the image's programmes/: docs/operating/configure.md#the-programme
      SAMTAL_PROGRAMME: sweden
      SAMTAL_DATABASE_URL_FILE: /run/secrets/database_url
      SAMTAL_TOKEN_JWKS: /run/secrets/token_jwks.json
      # The address of your Ingress. Passkeys are bound to its host name.
      SAMTAL_PUBLIC_ADDRESS: ""
      SAMTAL_REVOKED_SUBJECTS: ""
      # What party accounts are matched on: docs/operating/configure.md#party-accounts
      SAMTAL_OIDC_MEMBER_FIELD: id
      SAMTAL_AMQP_URI_FILE: /run/secrets/amqp_uri
      SAMTAL_SERVICE_KEY_FILE: /run/secrets/service_key
      SAMTAL_DEFAULT_HOST: "{service}"
      SAMTAL_LISTEN_ADDRESS: 0.0.0.0:8000
      SAMTAL_LOG_FORMAT: json

  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: membership}
    spec:
      selector: {matchLabels: {app: membership}}
      # scaling.yaml says how many there are; a new one is ready before an old one goes.
      strategy: &strategy
        rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
      template:
        metadata:
          labels: {app: membership, tier: service}
          annotations: &scraped
            prometheus.io/scrape: "true"
            prometheus.io/path: /prometheus
            prometheus.io/port: "8000"
        spec: &pod_with_key
          automountServiceAccountToken: false
          enableServiceLinks: false
          # Longer than a service gives the requests it has in hand.
          terminationGracePeriodSeconds: &grace 40
          securityContext: &user
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            seccompProfile: {type: RuntimeDefault}
          initContainers: &migrate
            # The old version goes on meanwhile: it works on the new schema.
            - name: migrate
              image: samtal
              args: [samtal, migrate, --service, $(SERVICE)]
              envFrom: &settings
                - configMapRef: {name: samtal}
              env: &identity
                - &service
                  name: SERVICE
                  valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}
              volumeMounts: &files
                - &tmp {name: tmp, mountPath: /tmp}
                - &jwks {name: secrets, mountPath: /run/secrets/token_jwks.json, subPath: token_jwks.json}
                - &broker {name: secrets, mountPath: /run/secrets/amqp_uri, subPathExpr: $(SERVICE)_amqp_uri}
                - &database {name: secrets, mountPath: /run/secrets/database_url, subPathExpr: $(SERVICE)_database_url}
                - &token {name: secrets, mountPath: /run/secrets/service_key, subPathExpr: $(SERVICE)_service_key}
              securityContext: &careful
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              resources: &resources
                requests: {cpu: 250m, memory: 256Mi}
                limits: {memory: 512Mi}
          containers:
            - name: samtal
              image: samtal
              args: &run [samtal, run, $(SERVICE)]
              envFrom: *settings
              env:
                - *service
                - &encrypts {name: SAMTAL_DATA_KEY_FILE, value: /run/secrets/data_key}
              volumeMounts:
                - *tmp
                - *jwks
                - *broker
                - *database
                - *token
                - &key {name: secrets, mountPath: /run/secrets/data_key, subPath: data_key}
              securityContext: *careful
              resources: *resources
              ports: &ports
                - {name: http, containerPort: 8000}
              startupProbe: &started
                httpGet: {path: /health/live, port: http}
                periodSeconds: 2
                failureThreshold: 60
              livenessProbe: &live
                httpGet: {path: /health/live, port: http}
                timeoutSeconds: 5
              readinessProbe: &ready
                httpGet: {path: /health/ready, port: http}
                periodSeconds: 5
                timeoutSeconds: 5
              lifecycle: &lifecycle
                # Until nobody is sent here any more.
                preStop: {exec: {command: [sleep, "5"]}}
          volumes: &volumes
            - {name: tmp, emptyDir: {}}
            - {name: secrets, secret: {secretName: samtal}}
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
      selector: {matchLabels: {app: campaign}}
      strategy: *strategy
      template:
        metadata: {labels: {app: campaign, tier: service}, annotations: *scraped}
        spec: *pod_with_key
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
      selector: {matchLabels: {app: training}}
      strategy: *strategy
      template:
        metadata: {labels: {app: training, tier: service}, annotations: *scraped}
        spec: &pod
          automountServiceAccountToken: false
          enableServiceLinks: false
          terminationGracePeriodSeconds: *grace
          securityContext: *user
          initContainers: *migrate
          containers:
            - name: samtal
              image: samtal
              args: *run
              envFrom: *settings
              env: *identity
              volumeMounts: *files
              securityContext: *careful
              resources: *resources
              ports: *ports
              startupProbe: *started
              livenessProbe: *live
              readinessProbe: *ready
              lifecycle: *lifecycle
          volumes: *volumes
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
      selector: {matchLabels: {app: metrics}}
      strategy: *strategy
      template:
        metadata: {labels: {app: metrics, tier: service}, annotations: *scraped}
        spec: *pod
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
      selector: {matchLabels: {app: mail}}
      strategy: *strategy
      template:
        metadata: {labels: {app: mail, tier: service}, annotations: *scraped}
        spec:
          automountServiceAccountToken: false
          enableServiceLinks: false
          terminationGracePeriodSeconds: *grace
          securityContext: *user
          initContainers: *migrate
          containers:
            - name: samtal
              image: samtal
              args: *run
              envFrom: *settings
              env:
                - *service
                - *encrypts
                # docs/operating/mail.md. While smtp_url is empty, messages stay in the pod and go with it.
                - {name: SAMTAL_HOME, value: /var/lib/samtal}
                - {name: SAMTAL_SMTP_URL_FILE, value: /run/secrets/smtp_url}
                - {name: SAMTAL_BOUNCE_URL_FILE, value: /run/secrets/bounce_url}
                - {name: SAMTAL_MAIL_FROM, value: ""}
                - {name: SAMTAL_MAIL_RATE, value: "100"}
                - {name: SAMTAL_BOUNCE_ADDRESS, value: ""}
              volumeMounts:
                - *tmp
                - *jwks
                - *broker
                - *database
                - *token
                - {name: tmp, mountPath: /var/lib/samtal, subPath: home}
                - {name: secrets, mountPath: /run/secrets/data_key, subPath: mail_data_key}
                - {name: secrets, mountPath: /run/secrets/smtp_url, subPath: smtp_url}
                - {name: secrets, mountPath: /run/secrets/bounce_url, subPath: bounce_url}
              securityContext: *careful
              resources: *resources
              ports: *ports
              startupProbe: *started
              livenessProbe: *live
              readinessProbe: *ready
              lifecycle: *lifecycle
          volumes: *volumes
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
      selector: {matchLabels: {app: access}}
      strategy: *strategy
      template:
        metadata: {labels: {app: access, tier: service}, annotations: *scraped}
        spec:
          automountServiceAccountToken: false
          enableServiceLinks: false
          terminationGracePeriodSeconds: *grace
          securityContext: *user
          initContainers: *migrate
          containers:
            - name: samtal
              image: samtal
              args: *run
              envFrom: *settings
              env:
                - *service
                - {name: SAMTAL_SIGNING_KEY_FILE, value: /run/secrets/signing_key}
                # Party accounts: docs/operating/configure.md. Without an issuer, people sign in with passkeys.
                - {name: SAMTAL_OIDC_ISSUER, value: ""}
                - {name: SAMTAL_OIDC_CLIENT_ID, value: ""}
                - {name: SAMTAL_OIDC_CLIENT_SECRET_FILE, value: /run/secrets/oidc_client_secret}
                - {name: SAMTAL_OIDC_MEMBER_CLAIM, value: ""}
                - {name: SAMTAL_OIDC_SECOND_FACTOR, value: ""}
                - {name: SAMTAL_MAP_TILES, value: ""}
                - {name: SAMTAL_MAP_ATTRIBUTION, value: ""}
              volumeMounts:
                - *tmp
                - *jwks
                - *broker
                - *database
                - *token
                - {name: secrets, mountPath: /run/secrets/signing_key, subPath: signing_key}
                - {name: secrets, mountPath: /run/secrets/oidc_client_secret, subPath: oidc_client_secret}
              securityContext: *careful
              resources: *resources
              ports: *ports
              startupProbe: *started
              livenessProbe: *live
              readinessProbe: *ready
              lifecycle: *lifecycle
          volumes: *volumes
  - apiVersion: v1
    kind: Service
    metadata: {name: access}
    spec: {selector: {app: access}, ports: [{port: 8000, targetPort: http}]}
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: access}
    spec: {maxUnavailable: 1, selector: {matchLabels: {app: access}}}

  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: webhooks}
    spec:
      selector: {matchLabels: {app: webhooks}}
      # Never more than one: two would tell everything twice.
      replicas: 1
      strategy: {type: Recreate}
      template:
        metadata: {labels: {app: webhooks, tier: service}}
        spec:
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext: *user
          containers:
            - name: samtal
              image: samtal
              args: [samtal, webhook, run]
              envFrom: *settings
              env:
                - *service
                - *encrypts
                # It never speaks to the broker, so it has no password there.
                - {name: SAMTAL_AMQP_URI_FILE, value: ""}
                - {name: SAMTAL_AMQP_URI, value: "amqp://rabbitmq:5672"}
              volumeMounts: [*tmp, *jwks, *database, *token, *key]
              securityContext: *careful
              resources: *resources
          volumes: *volumes

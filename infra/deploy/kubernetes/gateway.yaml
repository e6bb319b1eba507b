# The same nginx gateway as in docker-compose.yml, with the cluster's DNS names. Put an Ingress or a load balancer in front of it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
spec:
  replicas: 2
  selector: {matchLabels: {app: gateway}}
  template:
    metadata: {labels: {app: gateway}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The same rules as in services.yaml.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: gateway}}
          matchLabelKeys: [pod-template-hash]
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app: gateway}}
          matchLabelKeys: [pod-template-hash]
      securityContext:
        runAsNonRoot: true
        runAsUser: 101
        runAsGroup: 101
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: nginx
          image: nginx:1.30
          # The tag moves with each patch release. By default, a node would keep its cached image and never get a security fix.
          imagePullPolicy: Always
          # Clusters name their DNS server and their domain differently, so both are read from the pod's resolv.conf.
          # Its first search domain is the namespace's, such as samtal.svc.cluster.local.
          # `auto` would start a worker for each core of the node, and a large node's workers exceed the memory limit.
          command:
            - bash
            - -c
            - |
              set -e
              while read -r key value _; do
                case $key in
                  nameserver) : "${server:=$value}" ;;
                  search) domain=$value ;;
                esac
              done </etc/resolv.conf
              if [[ $server == *:* ]]; then server=[$server]; fi
              sed -E "s/127\.0\.0\.11/${server:?}/
                s/^worker_processes auto/worker_processes 2/
                s#http://([a-z]+):#http://\1.${domain:?}:#" /etc/samtal/nginx.conf >/tmp/nginx.conf
              exec nginx -e stderr -p /tmp/ -c /tmp/nginx.conf -g 'daemon off;'
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /health/gateway, port: http}
          lifecycle:
            preStop: {exec: {command: [bash, -c, "sleep 5 && nginx -e stderr -p /tmp/ -c /tmp/nginx.conf -s quit"]}}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: configuration, mountPath: /etc/samtal}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 128Mi}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: configuration, configMap: {name: gateway}}
---
apiVersion: v1
kind: Service
metadata:
  name: gateway
spec: {selector: {app: gateway}, ports: [{port: 8080, targetPort: http}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gateway
spec: {maxUnavailable: 1, selector: {matchLabels: {app: gateway}}}

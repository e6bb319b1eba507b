# By KEDA: another replica when a service is more than five seconds behind the events it listens to.
apiVersion: v1
kind: List
items:
  - apiVersion: keda.sh/v1alpha1
    kind: ScaledObject
    metadata: {name: membership}
    spec:
      scaleTargetRef: {name: membership}
      minReplicaCount: 2
      maxReplicaCount: 4
      triggers:
        - type: prometheus
          metricType: Value
          metadata:
            serverAddress: http://prometheus.monitoring:9090
            query: max(samtal_feed_lag_seconds{subscription="membership"})
            threshold: "5"
  - apiVersion: keda.sh/v1alpha1
    kind: ScaledObject
    metadata: {name: campaign}
    spec:
      scaleTargetRef: {name: campaign}
      minReplicaCount: 2
      maxReplicaCount: 4
      triggers:
        - type: prometheus
          metricType: Value
          metadata:
            serverAddress: http://prometheus.monitoring:9090
            query: max(samtal_feed_lag_seconds{subscription="campaign"})
            threshold: "5"
  - apiVersion: keda.sh/v1alpha1
    kind: ScaledObject
    metadata: {name: training}
    spec:
      scaleTargetRef: {name: training}
      minReplicaCount: 2
      maxReplicaCount: 4
      triggers:
        - type: prometheus
          metricType: Value
          metadata:
            serverAddress: http://prometheus.monitoring:9090
            query: max(samtal_feed_lag_seconds{subscription="training"})
            threshold: "5"
  - apiVersion: keda.sh/v1alpha1
    kind: ScaledObject
    metadata: {name: metrics}
    spec:
      scaleTargetRef: {name: metrics}
      minReplicaCount: 2
      maxReplicaCount: 4
      triggers:
        - type: prometheus
          metricType: Value
          metadata:
            serverAddress: http://prometheus.monitoring:9090
            query: max(samtal_feed_lag_seconds{subscription="metrics"})
            threshold: "5"
  - apiVersion: keda.sh/v1alpha1
    kind: ScaledObject
    metadata: {name: mail}
    spec:
      scaleTargetRef: {name: mail}
      minReplicaCount: 2
      maxReplicaCount: 4
      triggers:
        - type: prometheus
          metricType: Value
          metadata:
            serverAddress: http://prometheus.monitoring:9090
            query: max(samtal_feed_lag_seconds{subscription="mail"})
            threshold: "5"
  - apiVersion: keda.sh/v1alpha1
    kind: ScaledObject
    metadata: {name: access}
    spec:
      scaleTargetRef: {name: access}
      minReplicaCount: 2
      maxReplicaCount: 4
      triggers:
        - type: prometheus
          metricType: Value
          metadata:
            serverAddress: http://prometheus.monitoring:9090
            query: max(samtal_feed_lag_seconds{subscription="access"})
            threshold: "5"

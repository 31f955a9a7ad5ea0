# Three brokers with a quorum, for Kubernetes 1.28 or later. Clients in the namespace connect to moldau:9092.
apiVersion: v1
kind: Service
metadata:
  name: moldau
spec:
  clusterIP: None
  # The voters must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {app: moldau}
  ports:
    - {name: kafka, port: 9092}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: moldau
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: moldau}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: moldau
spec:
  serviceName: moldau
  replicas: 3
  # A new quorum forms only when all its voters run.
  podManagementPolicy: Parallel
  # Time for a restarted broker to catch up before the next one stops.
  minReadySeconds: 30
  selector:
    matchLabels: {app: moldau}
  template:
    metadata:
      labels: {app: moldau}
    spec:
      terminationGracePeriodSeconds: 90
      securityContext: {runAsNonRoot: true, fsGroup: 1000}
      containers:
        - name: broker
          image: moldau:0.11.0
          env:
            - name: KAFKA_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://moldau-$(KAFKA_NODE_ID).moldau:9092"}
            - {name: KAFKA_QUORUM_VOTERS, value: "0@moldau-0.moldau:9092,1@moldau-1.moldau:9092,2@moldau-2.moldau:9092"}
            # Below the mount point, which has lost+found.
            - {name: KAFKA_LOG_DIRS, value: /var/lib/kafka/data/logs}
            - {name: KAFKA_DEFAULT_REPLICATION_FACTOR, value: "3"}
            - {name: KAFKA_MIN_INSYNC_REPLICAS, value: "2"}
            # Safer than Kafka's defaults: a typo makes no topic, and a wrong clock does not stop retention.
            - {name: KAFKA_AUTO_CREATE_TOPICS_ENABLE, value: "false"}
            - {name: KAFKA_LOG_MESSAGE_TIMESTAMP_AFTER_MAX_MS, value: "3600000"}
            - {name: KAFKA_REPLICA_LAG_TIME_MAX_MS, value: "10000"}
            # This port has no login, so it shows no records.
            - {name: KAFKA_MOLDAU_HTTP_HOST, value: 0.0.0.0}
            - {name: KAFKA_MOLDAU_HTTP_PORT, value: "9644"}
            - {name: KAFKA_MOLDAU_HTTP_MESSAGES_ENABLE, value: "false"}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: http, containerPort: 9644}
          startupProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet: {path: /health/live, port: http}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 2
          resources:
            requests: {cpu: 500m, memory: 2Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}

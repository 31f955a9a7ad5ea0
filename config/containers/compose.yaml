# One broker: localhost:9092 for this machine, kafka:19092 for other containers, the console on http://localhost:9644.
services:
  kafka:
    image: moldau:0.11.0
    ports:
      - 127.0.0.1:9092:9092
      - 127.0.0.1:9644:9644
    environment:
      KAFKA_LISTENERS: HOST://:9092,CONTAINERS://:19092
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,CONTAINERS://kafka:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,CONTAINERS:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: CONTAINERS
      KAFKA_LOG_MESSAGE_TIMESTAMP_AFTER_MAX_MS: "3600000"
      KAFKA_MOLDAU_HTTP_HOST: 0.0.0.0
      KAFKA_MOLDAU_HTTP_PORT: "9644"
    volumes:
      - data:/var/lib/kafka/data
    healthcheck:
      test: [CMD, /opt/kafka/bin/kafka-topics.sh, --bootstrap-server, localhost:9092, --list]
      interval: 10s
volumes:
  data:

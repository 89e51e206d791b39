x-broker: &broker
  build: .
  volumes:
    - ./join.sh:/usr/local/bin/join.sh
    - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    - ./definitions.json:/etc/rabbitmq/definitions.json:ro
services:
  mq1:
    <<: *broker
    hostname: mq1
    environment: { RABBITMQ_ERLANG_COOKIE: oC3vNd8LqYx2RtKeWz7uHb5J, TZ: Europe/Berlin }
    ports: ["15672:15672"]
  mq2: &joins
    <<: *broker
    hostname: mq2
    entrypoint: /usr/local/bin/join.sh
    environment: { RABBITMQ_ERLANG_COOKIE: oC3vNd8LqYx2RtKeWz7uHb5J, TZ: Europe/Berlin, FIRST: mq1 }
  mq3: { <<: *joins, hostname: mq3 }

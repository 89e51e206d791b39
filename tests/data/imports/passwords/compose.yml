services:
  mq:
    image: rabbitmq:4.1.2-management
    hostname: mq
    environment:
      RABBITMQ_DEFAULT_USER: shop
      RABBITMQ_DEFAULT_PASS: pw1-Xk29fLq7Tz
      RABBITMQ_ERLANG_COOKIE: pw2-oC3vNd8LqYx2RtKeWz7u
  cache:
    image: redis:7.4.2
    command: redis-server --appendonly yes --requirepass pw3-Vb61mRw0Qs
    healthcheck:
      test: [CMD, redis-cli, -a, pw3-Vb61mRw0Qs, ping]
  db:
    image: mysql:8.4.3
    environment: { MYSQL_ROOT_PASSWORD: "pw4-a$$b7Hn2Lk" }
    healthcheck:
      test: mysqladmin ping -uroot -ppw5-Gt55xPe1Ja
  agent:
    image: registry.example/agent:3.1.0
    command: [--token=pw6-Nd83kWc5Yu, --verbose]
  worker:
    build: { context: worker, args: { NPM_TOKEN: pw7-Ls02hBv9Ei } }
    entrypoint: [/app/work, --password, "pw8-two words"]
    environment:
      BROKER_URL: amqp://shop:pw1-Xk29fLq7Tz@mq/
      MAIL_PASSWORD: ${MAIL_PASSWORD}
  report:
    image: curlimages/curl:8.11.0
    entrypoint: [sh, -c, "curl -u 'shop:pw9-Ar47jMz3Ko' http://mq:15672/api/overview"]

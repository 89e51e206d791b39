services:
  s1: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: /app/gone.sh}
  s2: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: sh -c "sleep 1; exec /app/gone.sh"}
  s3: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], entrypoint: /app/plain.sh}
  s4: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: /app/bash.sh}
  s5: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: ["sleep 100"]}
  s6: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: sleep 1d, healthcheck: {test: curl -f localhost || exit 1}}
  s7: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: sh -c "httpd &"}
  s8: {image: nginx:1.28.0, command: sh -c "sleep 1; nginx"}
  s9: {image: rabbitmq:4.1.2, hostname: mq, command: sh -c "rabbitmq-server -detached; rabbitmqctl status"}
  s10: {image: postgres:17.12, hostname: db}
  s11: {image: postgres:17.12, environment: [POSTGRES_PASSWORD], volumes: ["db:/var/lib/postgresql/data"]}
  s12: {image: postgres:17.12, environment: [POSTGRES_PASSWORD], volumes: ["db:/var/lib/postgresql/data/"]}
  s13: {image: postgres:17.12, environment: [POSTGRES_PASSWORD], volumes: ["/srv/db:/var/lib/postgres/data"]}
volumes: {db: {}}

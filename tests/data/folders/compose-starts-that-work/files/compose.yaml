services:
  s1: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: sh /app/plain.sh}
  s2: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: sh -c "apk add bash; /app/bash.sh"}
  s3: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: sh -c "cp /app/plain.sh /a.sh; chmod +x /a.sh; /a.sh"}
  s4: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: sleep 1d, healthcheck: {test: curl -f localhost || wget localhost}}
  s5: {image: alpine:3.21.3, volumes: ["./bin:/app:ro"], command: sh -c "httpd & wait"}
  s6: {image: acme/shop:1.4.2, command: /app/own.sh}
  s7: {image: rabbitmq:4.1.2, hostname: mq, command: sh -c "rabbitmq-server -detached; tail -f /dev/null"}
  s8: {image: postgres:17.12, command: psql --version}
  s9: {image: postgres:17.12, environment: {POSTGRES_HOST_AUTH_METHOD: trust}}
  s10: {image: postgres:17.12, env_file: /etc/db.env}

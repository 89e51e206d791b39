services:
  proxy:
    image: nginx:1.27.4
    ports: ["80:80"]
    networks: [front]
    volumes: [./default.conf:/etc/nginx/conf.d/default.conf:ro]
  app:
    build: app
    deploy: { replicas: 3 }
    networks: [front, back]
    environment: { DATABASE_HOST: db }
    depends_on:
      db: { condition: service_healthy }
  db:
    image: postgres:17.2
    user: "999"
    networks: [back]
    environment: { POSTGRES_PASSWORD: Jm3xV9qLs6Dw2HbN }
    volumes: [./pgdata:/var/lib/postgresql/data, ./init.sql:/docker-entrypoint-initdb.d/init.sql]
    healthcheck: { test: pg_isready, interval: 5s }
networks:
  front:
  back: { internal: true }

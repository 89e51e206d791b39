services:
  proxy:
    image: nginx:1.27.4
    ports: ["80:80"]
    volumes: [./nginx.conf:/etc/nginx/nginx.conf:ro]
    depends_on: [web, api]
  web:
    image: registry.example/shop/web:2.4.0
    environment: { LOG_LEVEL: info, SESSION_SECRET: r8Tq2LmZx7Vb4NcK }
    volumes: [uploads:/srv/uploads]
  api:
    image: registry.example/shop/api:2.4.0
    expose: ["9000"]
volumes:
  uploads:

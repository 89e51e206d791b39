# Whole native blocks: files from a shared volume, a file of logins, and a name that no node can have.
services:
  gate:
    image: nginx:1.26.3
    ports: ["127.0.0.1:28180:80"]
    volumes: [./nginx.conf:/etc/nginx/nginx.conf:ro, ./staff:/etc/nginx/staff:ro, assets:/srv/assets:ro]
    depends_on: [shop_web]
  shop_web:
    image: lab/application:1.0
    user: root
    entrypoint: [sh, -c, "echo logo >/assets/logo.txt; exec /app/serve plain"]
    environment: { WHO: shop }
    volumes: [assets:/assets]
volumes:
  assets:

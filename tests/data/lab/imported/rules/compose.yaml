# Words and single native lines: paths, access rules in their order, and a login.
services:
  lb:
    image: haproxy:3.2.26
    ports: ["127.0.0.1:28180:8080"]
    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
    depends_on: [web, api]
  web: { image: "lab/application:1.0", environment: { WHO: web, admin: inside } }
  api: { image: "lab/application:1.0", environment: { api: answer of the API } }

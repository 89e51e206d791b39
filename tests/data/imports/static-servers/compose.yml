services:
  lb:
    build: lb
    ports: ["8080:80"]
  blue:
    image: nginx:1.27.4-alpine
    volumes: [./blue:/usr/share/nginx/html:ro]
  green:
    image: nginx:1.27.4-alpine
    volumes: [./green/index.html:/usr/share/nginx/html/index.html]

services:
  app:
    image: example/app:1.0
    ports: ["80:80"]
  app-dev:
    extends: {service: app}

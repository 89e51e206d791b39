services:
  app:
    image: registry.example/app:2.1.0
    restart: always
    environment:
      - WORKERS=4
      - WORKERS_MAX=8
      - WORKERS=2

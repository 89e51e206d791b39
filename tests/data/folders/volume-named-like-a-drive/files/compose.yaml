services:
  cache:
    image: redis:7.4.6
    restart: always
    volumes:
      - d:/data
      - c:/shop/seed:/seed
      - { type: volume, source: e, target: /backup }
volumes: { d: {}, e: {} }

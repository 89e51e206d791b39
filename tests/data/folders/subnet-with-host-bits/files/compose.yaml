services:
  app:
    image: registry.example/app:2.1.0
    restart: always
    networks: [front, back]
networks:
  front:
    ipam: { config: [{ subnet: 10.30.8.1/24 }] }
  back:
    ipam: { config: [{ subnet: 10.30.9.0/24 }] }

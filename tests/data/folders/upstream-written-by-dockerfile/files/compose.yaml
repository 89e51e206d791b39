services:
  web:
    build: .
    restart: always
  php:
    image: SHOP-RELEASE

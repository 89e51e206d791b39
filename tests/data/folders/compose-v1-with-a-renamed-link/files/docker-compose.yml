web:
  image: shop/web:1.4.2
  restart: always
lb:
  build: lb
  dockerfile: Dockerfile.lb
  restart: always
  links:
    - web:shop
  ports: ["8080:8080"]

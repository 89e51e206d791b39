services:
  a: {image: "mysql:8.4.2"}
  b: {image: "mariadb:11.4.2"}
  c: {image: "mongo:8.0.1", environment: {MONGO_INITDB_ROOT_USERNAME: x}}
  d: {image: "postgres:18.0", environment: {POSTGRES_PASSWORD: x}, volumes: ["./d:/var/lib/postgresql/data"]}

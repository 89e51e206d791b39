services:
  gateway:
    ports:
      - "${PUBLIC_PORT:-9080}:8080"
      - target: 1936
        published: 1936
        protocol: tcp
